/*
 * The commit of a resharing, and the destruction of the old shares, under a hostile coordinator.
 *
 * N honest devices hold a T-of-N key, which is also the admin key. The coordinator starts two runs of one order, and delivers
 * each message to whom and when it likes. With ROLLBACK, one device is put back to a snapshot once, unnoticed.
 * The assertion is that T shares of one epoch always exist. Without a rollback, at most one commit may be signed as well.
 * With AT_ONCE, any device signs a commit and destroys its old share on applying it.
 * deploy/acceptance/checks/commit-model.sh checks it.
 */
#define MAX(a, b) ((a) > (b) -> (a) : (b))
#define MIN(a, b) ((a) < (b) -> (a) : (b))
/* ReshareOrder.needed */
#define NEEDED MIN(N, MAX(2 * T - 1, (N + T - 1) / 2 + 1))

/* Epoch 0 is that of the old shares, and 1 and 2 are those of the runs. Each byte is a set of devices. */
byte holds[3];
byte promised[3];
byte applied[3];
/* Signed statements, which the coordinator keeps. */
byte acknowledged[3];
byte signers[3];
byte saidApplied[3];
byte saidHeld[3];

byte snapshotHolds[3];
byte snapshotPromised[3];
mtype = { untouched, copied, restored };
mtype disk = untouched;

#define BIT(d) (1 << (d))
#define IN(set, d) (((set) & BIT(d)) != 0)
#define SIZE(set) (((set) & 1) + ((set) >> 1 & 1) + ((set) >> 2 & 1) + ((set) >> 3 & 1) + ((set) >> 4 & 1))
#define OTHER(epoch) (3 - (epoch))
#define UNDECIDED (!IN(applied[1] | applied[2], _pid))
#define KEY_EXISTS (SIZE(holds[0]) >= T || SIZE(holds[1]) >= T || SIZE(holds[2]) >= T)

/* Participant: stores the new share, and keeps it until a record ends the order. */
inline acknowledge(epoch) {
  UNDECIDED && !IN(holds[epoch], _pid) ->
  holds[epoch] = holds[epoch] | BIT(_pid);
  acknowledged[epoch] = acknowledged[epoch] | BIT(_pid)
}

/*
 * ConfigCommitment: one record for each number. PrepareChecks: none that commits a share which the device has lost.
 * AutomaticRecord.signers: only the first 2T - 1 devices.
 */
inline sign(epoch) {
  UNDECIDED && !IN(promised[1] | promised[2], _pid) && SIZE(acknowledged[epoch]) >= NEEDED &&
    (!IN(acknowledged[epoch], _pid) || IN(holds[epoch], _pid)) && (AT_ONCE || _pid < 2 * T - 1) ->
  promised[epoch] = promised[epoch] | BIT(_pid);
  signers[epoch] = signers[epoch] | BIT(_pid);
  assert(AT_ONCE || ROLLBACK || SIZE(signers[1]) < T || SIZE(signers[2]) < T)
}

/* Cleanup.run destroys the other candidate, and the device signs an AppliedStatement. */
inline apply(epoch) {
  UNDECIDED && SIZE(signers[epoch]) >= T ->
  applied[epoch] = applied[epoch] | BIT(_pid);
  holds[OTHER(epoch)] = holds[OTHER(epoch)] & ~BIT(_pid);
  holds[0] = (AT_ONCE -> holds[0] & ~BIT(_pid) : holds[0]);
  saidApplied[epoch] = saidApplied[epoch] | BIT(_pid);
  saidHeld[epoch] = saidHeld[epoch] | holds[epoch] & BIT(_pid);
  assert(KEY_EXISTS)
}

/* AppliedStatement.secure and Cleanup.endedEpochs. A device that has lost the new share keeps the old one. */
inline settle(epoch) {
  IN(applied[epoch] & holds[0], _pid) && 2 * SIZE(saidApplied[epoch]) > N && SIZE(saidHeld[epoch]) >= T &&
    (!IN(acknowledged[epoch], _pid) || IN(holds[epoch], _pid)) ->
  holds[0] = holds[0] & ~BIT(_pid);
  assert(KEY_EXISTS)
}

/* Copies device 0 from one array of sets to another. It is among those that sign commits. */
#define COPY_ONE(from, to, i) to[i] = to[i] & ~1 | from[i] & 1
#define COPY(from, to) COPY_ONE(from, to, 0); COPY_ONE(from, to, 1); COPY_ONE(from, to, 2)

active [N] proctype device() {
  d_step { holds[0] = holds[0] | BIT(_pid) };
  SIZE(holds[0] | applied[1] | applied[2]) == N;
end:
  do
  :: d_step { acknowledge(1) }
  :: d_step { acknowledge(2) }
  :: d_step { sign(1) }
  :: d_step { sign(2) }
  :: d_step { apply(1) }
  :: d_step { apply(2) }
  :: d_step { settle(1) }
  :: d_step { settle(2) }
  :: d_step {
       ROLLBACK && _pid == 0 && disk == untouched && UNDECIDED ->
       COPY(holds, snapshotHolds);
       COPY(promised, snapshotPromised);
       disk = copied
     }
  :: d_step {
       _pid == 0 && disk == copied ->
       COPY(snapshotHolds, holds);
       COPY(snapshotPromised, promised);
       applied[1] = applied[1] & ~1;
       applied[2] = applied[2] & ~1;
       disk = restored;
       assert(KEY_EXISTS)
     }
  od
}
