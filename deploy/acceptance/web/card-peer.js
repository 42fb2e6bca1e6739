// Runs the console's code for the Java tests (PageScript), which play the card and the servers.
// Each side writes one JSON value per line.
import { createInterface } from 'node:readline';

const core = (name) => import(`../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/${name}.js`);
const { base64, fromBase64, utf8 } = await core('bytes');
const { delegate, inboxFor, revoke } = await core('delegating');
const { verifyVia } = await core('delegation');
const { answerRehearsal } = await core('rehearsal');
const { verifyRequest } = await core('request');
const { Ring } = await core('ring');
const { unlockAnswers } = await core('unlock');

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]();
const read = async () => JSON.parse((await lines.next()).value ?? 'null');
const write = (value) => console.log(JSON.stringify(value));

function ask(target, body) {
  write({ target, body: base64(body) });
  return read();
}

const OPERATIONS = {
  unlock: ({ ring, card }, id, request, offers) =>
    unlockAnswers({ ring, card, id, request, devices: Object.keys(offers), offers }),
  rehearse: answerRehearsal,
  delegate,
  revoke,
  async act(me, act, principal, id) {
    const inbox = await inboxFor(me, principal, id);
    const opened = await inbox.open(id);
    return act === 'approve' ? inbox.approve(opened) : inbox[act](opened, 'a reason');
  },
  via: async ({ ring }, via, principal, act, id, text) =>
    (await verifyVia(ring, via, principal, act, await verifyRequest(ring, id, text), Date.now() / 1000)).names,
};

const { records, pin, now } = await read();
Date.now = () => now;
const pinned = Ring.pinned(records, pin);
pinned.catch(() => {}); // The first operation reports it.
for (let order; (order = await read()); ) {
  const [name, serial, agreementKey, operation, values] = order;
  const card = {
    name,
    serial,
    agreementKey: fromBase64(agreementKey),
    sign: async (bytes) => fromBase64(await ask('sign', bytes)),
    agree: async (peer) => fromBase64(await ask('agree', peer)),
  };
  const json = (target, evidence = '') => ask(target, utf8(evidence));
  const bytes = async (...call) => fromBase64(await json(...call));
  const calls = { card, json, bytes, find: bytes, synchronize() {} };
  const post = (path, body) => json(path, JSON.stringify(body));
  try {
    const ring = await pinned;
    write({ result: (await OPERATIONS[operation]({ ring, card, calls: { ...calls, ring }, post }, ...values)) ?? null });
  } catch (error) {
    write({ failed: error.check ?? 'script', detail: error.check ? error.message : error.stack });
  }
}
