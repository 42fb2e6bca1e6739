package io.countersign.assessment.internal;

import java.util.Arrays;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/**
 * The causes of a {@link Finding}, which is a problem that {@code status} or {@code doctor}
 * reports. Programs and alerts rely on their codes, which follow from the constants' names, so
 * never rename one.
 */
public enum FindingCause {
  // The ring: docs/reference/findings.md is generated from these comments.

  /// A person has [paused](../operate/theft.md#pausing) a key, a requester or the ring.
  PAUSED,
  /// The operator of a device's site has paused the device.
  DEVICE_PAUSED,
  /// This machine [refuses a stolen site](../operate/theft.md#shut-the-site-out), which no record
  /// has replaced yet.
  SITE_SHUT_OUT,
  /// Laptops of a [ring of laptops](../setup/laptops.md) are not at the meeting. This is advice
  /// while a majority is there.
  LAPTOP_ABSENT,
  /// Too few shares or locks of a key are left. The admin key and a key with owner consent are also
  /// lost if too few approvers are left.
  KEY_LOST,
  /// Shares that should be open await `key unlock`.
  KEY_LOCKED,
  /// Devices have lost shares, because too few of a lock's cards are in force.
  LOCK_LOST,
  /// Devices have lost shares, because a directory is damaged or an old copy.
  SHARE_MISSING,
  /// A change of cards is unfinished. A lock is still for earlier cards, or needs a role whose
  /// holders are revoked or count already.
  LOCK_BEHIND,
  /// A lock cannot be made or read.
  LOCK_PROBLEM,
  /// The [clock](../setup/planning.md#clocks) of a node, or of this machine, is a minute or more
  /// from the others'. This replaces `device-down` or `approvers-down` for that node.
  CLOCK_WRONG,
  /// A device is [down](../operate/operating.md#device-states). For 75 seconds after a
  /// coordinator's start, another host's node that it has not heard yet is `unknown`.
  DEVICE_DOWN,
  /// A device, or its message server, cannot write its audit log.
  DEVICE_HALTED,
  /// A device has another record than the coordinator.
  RECORD_DIFFERS,
  /// A device uses no share because of its guard.
  DEVICE_DISARMED,
  /// A device uses no share because of its build.
  BUILD_NOT_NAMED,
  /// A device uses no share for a reason that only its log has.
  SHARE_UNUSABLE,
  /// A device is disarmed and runs another build than the armed ones, while the record names none.
  BUILD_DIFFERS,
  /// Nodes run [a release before 0.8.0](../operate/older-rings.md#rings-before-080), which cannot
  /// run beside this one.
  NODE_TOO_OLD,
  /// A running device would lose a share at its next start, because the file is missing, changed or
  /// unreadable. `ring rehearse` names the key.
  SHARE_NOT_STORED,
  /// A device, or one of several coordinators, awaits the record of its restore.
  RESTORE_UNCONFIRMED,
  /// A device missed a resharing.
  SHARE_BEHIND,
  /// A node's HSM is absent. A device that starts without its HSM is `device-down` for the ring,
  /// and `doctor` on its host names the cause.
  TOKEN_ABSENT,
  /// A node's HSM does not answer.
  TOKEN_NO_ANSWER,
  /// A node's HSM is locked.
  TOKEN_LOCKED,
  /// A node's HSM refuses the PIN.
  TOKEN_WRONG_PIN,
  /// A node's HSM was replaced.
  TOKEN_REPLACED,
  /// A node's HSM has failed in another way.
  TOKEN_FAILED,
  /// A node's HSM is slow.
  TOKEN_SLOW,
  /// One HSM protects a threshold of a key's shares, by the devices' own reports since the
  /// coordinator started.
  TOKEN_SHARED,
  /// The loss of all HSMs would lose a key, by the devices' own reports since the coordinator
  /// started.
  TOKEN_WITHOUT_BACKUP,
  /// A node lacks an HSM, which its peers have or which it had. This is advice.
  NO_TOKEN,
  /// A node lacks a renewing backup, which its peers have or which it had. This is advice.
  NO_RENEWING_BACKUP,
  /// A node lacks a hot standby, which its peers have or which it had. This is advice.
  NO_HOT_STANDBY,
  /// An approvers' node does not answer.
  APPROVERS_DOWN,
  /// An approvers' node cannot write its log.
  APPROVERS_HALTED,
  /// An approvers' node cannot open its cards.
  APPROVERS_LOCKED,
  /// No device hears a heartbeat source.
  SOURCE_DOWN,
  /// Only some devices hear a heartbeat source.
  SOURCE_UNHEARD,
  /// No device hears a satellite.
  SATELLITE_DOWN,
  /// Only some devices hear a satellite.
  SATELLITE_UNHEARD,
  /// A coordinator does not answer.
  COORDINATOR_DOWN,
  /// A coordinator runs, but another coordinator or this machine cannot reach its API port.
  COORDINATOR_UNHEARD,
  /// A coordinator has no vote, as after a restore. It copies the journal by itself. The state is
  /// *unknown*, unless it reports a problem.
  COORDINATOR_JOINING,
  /// A coordinator has no vote until it has [replaced its damaged
  /// journal](../setup/coordinators.md#a-coordinators-disk).
  COORDINATOR_REPAIRING,
  /// A coordinator has found no good copy of a damaged value, archive or record.
  COORDINATOR_DAMAGED,
  /// A coordinator has repaired some damage. This is advice.
  COORDINATOR_REPAIRED,
  /// A coordinator has [too little room](../setup/coordinators.md#its-free-space) for new requests,
  /// or to vote.
  COORDINATOR_DISK_FULL,
  /// A coordinator lacks entries or a record that the leader had 10 to 20 seconds ago.
  COORDINATOR_LAGGING,
  /// A coordinator is outside the cluster, or its clock is wrong.
  COORDINATOR_UNREADY,
  /// Some coordinators have a database, and others have none. If those with a database serve, only
  /// `status` and `doctor` find this.
  COORDINATOR_STORE_DIFFERS,
  /// A coordinator lacks `coordinator.tokens` or a `notify.conf` that another has. Only `status`
  /// and `doctor` of a requester find this.
  COORDINATOR_SETTINGS_DIFFER,
  /// The `client.conf` or connection file with which `status` runs [lacks a
  /// coordinator](../setup/coordinators.md#how-clients-find-them), or names a revoked one.
  COORDINATOR_UNLISTED,
  /// Of several coordinators, no more than a majority could serve, so the next loss can stop the
  /// ring.
  NO_SPARE_COORDINATOR,
  /// None of several coordinators serves.
  NO_COORDINATOR_SERVES,
  /// A crypto service is silent.
  SERVICE_DOWN,
  /// A crypto service is sealed.
  SERVICE_SEALED,
  /// A crypto service serves no application, as when it is stopped.
  SERVICE_NOT_READY,
  /// There is no [evidence](../operate/operating.md#parties) of an approvers' node.
  APPROVERS_UNKNOWN,
  /// There is no evidence of a heartbeat source.
  SOURCE_UNKNOWN,
  /// There is no evidence of a satellite.
  SATELLITE_UNKNOWN,
  /// There is no evidence of a coordinator.
  COORDINATOR_UNKNOWN,
  /// There is no evidence of a crypto service.
  SERVICE_UNKNOWN,
  /// No node has a person's held key or account any more, or `doctor --card` finds that a card is
  /// lost.
  CARD_LOST,
  /// A person's held key or account is locked, or awaits its release.
  CARD_LOCKED,
  /// The coordinator failed to look something up. Its metrics and the console keep the last answer
  /// since its start, so findings may be missing or out of date.
  FACTS_UNKNOWN,
  /// Too few approvers count for a key's requesters.
  NO_QUORUM,
  /// Nobody may ask for a key.
  NO_REQUESTER,
  /// The loss of one person would stop a key.
  NO_SPARE_APPROVER,
  /// The loss of one device would stop a key.
  NO_SPARE_DEVICE,
  /// A resharing is under way.
  RESHARING,
  /// A resharing waits for an unlock.
  RESHARING_LOCKED,
  /// A resharing stands still for another reason.
  RESHARING_BLOCKED,
  /// A key's [refresh interval](../administer/devices.md#refresh-regularly) has elapsed, and people
  /// must order the refresh.
  REFRESH_DUE,
  /// A key was not refreshed since a device was restored, or since a custodian of its renewing
  /// backups was replaced.
  SHARES_EXPOSED,
  /// A listed backup has no [receipt](../operate/backups.md#receipts).
  BACKUP_UNCONFIRMED,
  /// A change that was begun on this machine is approved, and its command has steps left.
  CHANGE_UNFINISHED,
  /// Backups are stale, are not renewed or have former custodians, or a later device has none.
  BACKUP_DUE,
  /// A node's share, lock or log is damaged on disk, so its backup is not renewed.
  BACKUP_SOURCE_DAMAGED,
  /// The store of renewing backups is full, unreachable or faulty.
  BACKUP_STORE_FAILING,
  /// A site can delete its files in the store of renewing backups.
  BACKUP_STORE_PLAIN,
  /// The store or the host keeps old shares, or 80% of the store's quota is used.
  BACKUP_STORE_UNPRUNED,
  /// A hot standby is not kept current.
  STANDBY_STALE,
  /// A key's OpenPGP certificate has under 60 days left, or has expired.
  OPENPGP_EXPIRY,
  /// A key [waits for its master key](../setup/recommended-ring.md#under-a-master-key) to bind it.
  /// This is a fault if the key has no certificate meanwhile.
  OPENPGP_OFFER,
  /// The OpenPGP certificates cannot be read.
  OPENPGP_UNKNOWN,
  /// Cards or TLS certificates have under 60 days left.
  EXPIRY,
  /// One of your access tokens has under 14 days left.
  TOKEN_EXPIRY,
  /// The certificate that you gave a node's console has under 21 days left.
  CONSOLE_TLS_EXPIRING,
  /// The certificate that you gave a node's console has expired.
  CONSOLE_TLS_EXPIRED,
  /// The coordinator cannot write its log.
  COORDINATOR_HALTED,
  /// The coordinator lacks records.
  COORDINATOR_BEHIND,
  /// This machine lacks records.
  RECORDS_BEHIND,
  /// The coordinator cannot move [old requests](../operate/operating.md#old-requests) or
  /// [certificates](../sign/ca.md#the-archive) to archives.
  REQUESTS_NOT_ARCHIVED,
  /// [Callers without credentials](api.md#callers-without-credentials) had to wait at the API port
  /// during 10 seconds or more of the last minute.
  API_FLOODED,
  /// The procedure with an interim coordinator is not finished.
  INTERIM_COORDINATOR,
  /// Devices have signed a record that was never applied, and sign no other with its number.
  RECORD_UNFINISHED,
  /// The rotation of a domain's root key is unfinished, so the earlier key still counts.
  ROTATION_UNFINISHED,
  /// This machine's requester is [gone, damaged or an old
  /// copy](../operate/recovery.md#a-requester-is-lost).
  REQUESTER_LOST,
  /// A requester still has rights, although the person to whom it is linked is revoked.
  REQUESTER_ORPHANED,
  /// `doctor --card` finds that the card was replaced.
  CARD_REPLACED,
  /// `doctor --card` finds that the card is revoked.
  CARD_REVOKED,
  /// `doctor --card` finds that the card has expired.
  CARD_EXPIRED,
  /// `doctor --card` cannot reach the node of a held key, or the card's file has a wrong owner or
  /// mode.
  CARD_UNREACHABLE,
  /// Among the ring's last 500 signatures, one key has signed in several [groups of
  /// formats](../administer/keys.md#formats-and-comparison).
  FORMATS_MIXED,
  /// A request's file [differs from a site's build](../sign/rebuilders.md#while-a-request-waits).
  REBUILD_DIFFERS,
  /// An approved request has waited for its signature for two minutes, although its key could sign
  /// and no pause or rule holds it back. The finding names the key's oldest such request.
  REQUEST_STUCK,
  /// The ring has [an older record
  /// version](../operate/upgrading.md#moving-a-ring-to-a-newer-record-version).
  RING_OUTDATED,
  /// Half of the admin key's devices can sign.
  ADMIN_KEY_FORKS,
  /// An authority's stored chain has certificates that [nobody has
  /// approved](../sign/ca.md#importing-a-chain).
  CA_CHAIN_UNAPPROVED,
  /// An authority's chain [ends soon](../sign/ca.md#subordinates).
  CA_CERTIFICATE_EXPIRING,
  /// An authority's chain has ended, or for ACME has under 2 hours left.
  CA_CERTIFICATE_EXPIRED,
  /// An ACME key has no chain.
  CA_CERTIFICATE_MISSING,
  /// The certificate of a PostgreSQL server or of its authority ends within 30 days.
  DATABASE_CERTIFICATE_EXPIRING,
  /// The certificate of a PostgreSQL server or of its authority has ended.
  DATABASE_CERTIFICATE_EXPIRED,
  /// A PostgreSQL replica does not stream, or is 64 MiB behind.
  DATABASE_REPLICA_BEHIND,
  /// A server of the database's URL cannot be used.
  DATABASE_MEMBER_SILENT,
  /// The coordinator did not report on its database.
  DATABASE_UNKNOWN,
  /// Lost certificates are [coming back](../sign/ca.md#after-a-restore) from the devices. This ends
  /// by itself while the devices run.
  CA_DATABASE_REBUILDING,
  /// Too few devices were compared to rule out a loss of certificates. This ends by itself while
  /// the devices run.
  CA_COPIES_UNREAD,
  /// A device names certificates that the database lacks, and its copies are damaged. Nothing
  /// proves that they existed. The coordinator's output lists up to 1,000.
  CA_CERTIFICATES_MISSING,
  /// The inventory lacks the CA's own root, so it began later than the CA. This ends when the root
  /// is [entered again](../sign/ca.md#certificates-without-a-copy) or renewed.
  CA_INVENTORY_PARTIAL,
  /// A device keeps no copies of certificates, because of its disk.
  CA_COPIES_FAILING,
  /// The CA database lacks what devices know.
  CA_DATABASE_BEHIND,
  /// The CA database lacks what devices know, and has lost the authority's own certificate too.
  CA_DATABASE_LOST,
  /// The CA database cannot be read.
  CA_DATABASE_AWAY,
  /// The CA database did not answer in time.
  CA_DATABASE_UNKNOWN,
  /// The newest CRL is in the last third of its life.
  CRL_EXPIRING,
  /// The newest CRL has expired.
  CRL_EXPIRED,
  /// The newest CRL is not at the key's URL.
  CRL_UNPUBLISHED,
  /// The newest CRL was not compared with the devices or the key's URL.
  CRL_UNKNOWN,
  /// An ACME key has too few ready validators.
  VALIDATORS_TOO_FEW,
  /// A spare validator of an ACME key is not ready.
  VALIDATOR_UNREADY,
  /// The validators of an ACME key did not answer in time.
  VALIDATORS_UNKNOWN,
  /// The ACME server's own certificate has under 14 days left.
  ACME_TLS_EXPIRING,
  /// The ACME server's own certificate has expired.
  ACME_TLS_EXPIRED,
  /// The ACME server has not reported for a minute.
  ACME_SERVER_SILENT,
  /// An OIDC issuer publishes a key that is not pinned.
  ISSUER_KEY_UNPINNED,
  /// An OIDC issuer no longer publishes a pinned key.
  ISSUER_KEY_WITHDRAWN,
  /// The keys of an OIDC issuer were not fetched.
  ISSUER_KEYS_UNKNOWN,

  // A host: docs/operate/operating.md
  UNIT_STOPPED,
  UNIT_DISABLED,
  UNIT_FAILING,
  NODE_CLUSTER_UNKNOWN,
  UNIT_UNKNOWN,
  NODE_ROLLED_BACK,
  NODE_FILES_LOST,
  NODE_OUTDATED,
  NODE_ON_LOOPBACK,
  NODE_NOT_LISTENING,
  NODE_REVOKED,
  NODE_OUTSIDE_CLUSTER,
  NETWORK_DROPS_LARGE,
  UNIT_NOT_APART,
  SECRET_NOT_APART,
  NODE_BEHIND,

  // A crypto service: docs/service/service-operators.md
  SERVICE_UNSEALING,
  SERVICE_STOPPED,
  SERVICE_REVOKED,
  STORE_AWAY,
  NO_POLICY,
  AUDIT_UNAVAILABLE,
  RECORD_UNCONFIRMED,
  STORE_INCOMPLETE,
  KEYS_MISSING,
  KEYS_LOST,
  RETIRED_ROOT_NEEDED,
  LABEL_RETIRED,
  STORE_DAMAGED,
  KEYS_UNKNOWN,
  UNREAD_DATA,
  KEYS_UNSAVED,
  DATABASE_BACKUP,
  ISSUER_KEYS_UNAVAILABLE,
  CERTIFICATE_EXPIRES,
  CERTIFICATE_EXPIRED,
  RELEASE_EXPIRES,
  RELEASE_EXPIRED,
  NOT_APPROVED,
  NO_DUAL_CONTROL,
  SINGLE_FACTOR;

  private static final Map<String, FindingCause> BY_CODE =
      Arrays.stream(values()).collect(Collectors.toUnmodifiableMap(FindingCause::code, one -> one));

  /** Returns the cause with this code, or empty if this release has none. */
  public static Optional<FindingCause> ofCode(String code) {
    return Optional.ofNullable(BY_CODE.get(code));
  }

  /** Returns the code in JSON and metrics, such as {@code lock-lost}. */
  public String code() {
    return name().toLowerCase(Locale.ROOT).replace('_', '-');
  }

  /** Returns true if the cause is the state of a crypto service as a whole. */
  public boolean isServiceState() {
    return switch (this) {
      case SERVICE_DOWN,
          SERVICE_SEALED,
          SERVICE_NOT_READY,
          SERVICE_UNKNOWN,
          SERVICE_UNSEALING,
          SERVICE_STOPPED,
          SERVICE_REVOKED ->
          true;
      default -> false;
    };
  }
}
