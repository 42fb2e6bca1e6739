// A ring's configuration, verified from the pinned hash of record 0.
// Each record must follow the one before it, and be signed by the admin key of that one. The rules for what a
// record may change are not repeated here: a threshold of devices applied them before the admin key signed.
import { base64url, fromHex, hex, sha256 } from './bytes.js';
import { check } from './errors.js';
import { present, readVersioned } from './json.js';
import { parseJws, publicKey, verifyJws } from './jws.js';
import { MAX_RECORD, firstState, nextState } from './record.js';

/** @import {Card, PublicKey} from './jws.js' */
/** @import {AgentEntry, KeyEntry, PartyEntry, Settings, State} from './record.js' */

/**
 * @typedef {PartyEntry & {serial: string, key: PublicKey}} Party
 * @typedef {AgentEntry & {serial: string, key: PublicKey}} Agent a person has one for each device
 * @typedef {{v: number, name: string, version: number, purpose: string, threshold: number,
 *   families: Record<string, string>, algorithms: Record<string, string[]>,
 *   devices: {index: number, name: string, serial: string, identity: string}[], quorums: Record<string, number>,
 *   digestOnly: boolean, imported: boolean, deleted: boolean, modulus: string, publicExponent: number, bits: number,
 *   sharings: any[], minisignId?: string}} Key
 * @typedef {{state: State, parties: Party[], agents: Agent[], keys: Key[], admin: PublicKey}} View
 */

export const ADMIN_KEY = 'swa';

const KEY = {
  v: Number, name: String, version: Number, purpose: String, threshold: Number, families: { '*': String },
  algorithms: { '*': [String] }, devices: [{ index: Number, name: String, serial: String, identity: String }],
  quorums: { '*': Number }, digestOnly: Boolean, imported: Boolean,
};

/** @param {KeyEntry} entry @returns {Key} */
function readKey({ record, families, deleted }) {
  const { payload } = parseJws(record, 'key', 256 << 10);
  const optional = present('key-record', payload, { minisignId: String });
  const key = readVersioned('key-record', payload, { 1: KEY, 2: KEY, 4: { ...KEY, ...optional } });
  check(families.length, 'ring-record', `key ${key.name} has no public data`);
  const { modulus, publicExponent } = families[0];
  const bits = 'frost' in key.families ? 256 : BigInt(`0x${modulus}`).toString(2).length;
  return { ...key, deleted, modulus, publicExponent, bits, sharings: families };
}

/** @param {Key[]} keys */
function adminKey(keys) {
  const admin = keys.find((key) => key.name === ADMIN_KEY);
  check(admin, 'ring-record', 'the record has no admin key');
  if ('frost' in admin.families) return publicKey('EdDSA', { kty: 'OKP', crv: 'Ed25519', x: base64url(fromHex(admin.modulus)) });
  const e = admin.publicExponent.toString(16);
  const [n, exponent] = [admin.modulus, e.length % 2 ? `0${e}` : e].map((value) => base64url(fromHex(value)));
  return publicKey('RS256', { kty: 'RSA', n, e: exponent });
}

/** Entries that a record leaves alone keep their identity, so a long history imports each key once. */
const known = new WeakMap();

/**
 * @template {object} E @template T
 * @param {E[]} entries @param {(entry: E) => T | Promise<T>} read @returns {Promise<T[]>}
 */
const readAll = (entries, read) =>
  Promise.all(entries.map((entry) => known.get(entry) ?? known.set(entry, read(entry)).get(entry)));

/** @template E @param {E} entry @param {PublicKey} key */
const withKey = (entry, key) => ({ ...entry, key, serial: key.serial });

/** @param {State} state @returns {Promise<View>} */
async function viewOf(state) {
  const { lists } = state;
  const parties = await readAll(lists.parties, async (one) => withKey(one, await publicKey('ES256', one.identity)));
  const agents = await readAll(lists.agents, async (one) => withKey(one, await publicKey('RS256', one.userKey)));
  const keys = await readAll(lists.keys, readKey);
  return { state, parties, agents, keys, admin: await adminKey(keys) };
}

export class Ring {
  /** @type {View} */
  #view;

  /** @type {{view: View, version: number}[]} from record 0 */
  #past = [];

  /** For each key, true if it signs and began with other approvers than the admin key. @type {Map<string, boolean>} */
  #setApart = new Map();

  /** @type {{sequence: number, hash: string, issued: number}[]} from record 0 */
  history = [];

  /** The highest record version so far. */
  version = 1;

  /** Use `pinned`. @param {View} view */
  constructor(view) {
    this.#view = view;
    this.#take(view);
  }

  /** @param {string[]} texts the records from number 0, from any source @param {string} pin in hex */
  static async pinned([first, ...later], pin) {
    const jws = parseJws(first, 'ring', MAX_RECORD);
    check(hex(await sha256(jws.payload)) === pin, 'ring-record:pin', 'these are the records of another ring');
    const view = await viewOf(firstState(jws.payload, pin));
    await verifyJws(jws, view.admin, 'ring-record:signature');
    const ring = new Ring(view);
    for (const text of later) await ring.extend(text);
    return ring;
  }

  /** Takes the next record, or throws and stays as it is. @param {string} text */
  async extend(text) {
    const last = this.#view;
    // Owner consents may follow a tilde. The nodes verify them.
    const jws = parseJws(String(text).split('~', 1)[0], 'ring', MAX_RECORD);
    await verifyJws(jws, last.admin, 'ring-record:signature');
    const next = await viewOf(nextState(last.state, jws.payload, hex(await sha256(jws.payload))));
    // Another call may have taken this record meanwhile.
    const taken = this.history[next.state.sequence];
    if (!taken) this.#take(next);
    else check(taken.hash === next.state.hash, 'ring-record:sequence', 'two records have the same number');
  }

  /** Checks that an unsigned record could be the next one. @param {string} input its signing input */
  requireProposed(input) {
    const { alg, kid, payload } = parseJws(`${input}.AA`, 'ring', MAX_RECORD);
    const { admin } = this.#view;
    check(alg === admin.alg && kid === admin.serial, 'content:admin', "it is not for this ring's admin key");
    nextState(this.#view.state, payload, '');
  }

  /** @param {View} view */
  #take(view) {
    const { v, sequence, hash, issued } = view.state;
    this.#view = view;
    this.history.push({ sequence, hash, issued });
    this.version = Math.max(this.version, v, ...view.keys.map((key) => key.v));
    this.#past.push({ view, version: this.version });
    /** @param {string} key */
    const approvers = (key) =>
      [...new Set(view.agents.filter((at) => !this.revokes(at) && at.keys.includes(key)).map((at) => at.name))].sort().join();
    for (const { name, purpose } of view.keys) {
      const apart = purpose !== 'unwrap' && approvers(name) !== approvers(ADMIN_KEY);
      if (!this.#setApart.has(name)) this.#setApart.set(name, apart);
    }
  }

  /** Returns the ring as it was under an earlier record, to judge what has ended. @param {number} sequence */
  at(sequence) {
    const { view, version } = this.#past[sequence];
    const then = Object.assign(new Ring(view), { version, history: this.history.slice(0, sequence + 1) });
    then.#setApart = this.#setApart;
    return then;
  }

  get genesis() { return this.history[0].hash; }
  get name() { return this.#view.state.ring; }
  get sequence() { return this.#view.state.sequence; }
  get hash() { return this.#view.state.hash; }
  get policy() { return this.#view.state.policy; }
  get guards() { return this.#view.state.lists.guards; }
  get agents() { return this.#view.agents; }
  get keys() { return this.#view.keys; }

  /** Includes revoked parties. @param {string} [role] */
  parties(role) {
    return this.#view.parties.filter((party) => !role || party.role === role);
  }

  /** @param {string} name */
  party(name) {
    return this.#view.parties.find((party) => party.name === name);
  }

  /** @param {string} name */
  registrations(name) {
    return this.agents.filter((agent) => agent.name === name);
  }

  /** @param {string} name @param {string} [device] */
  agent(name, device) {
    return this.registrations(name).find((agent) => device === undefined || agent.device === device);
  }

  /** @param {string} name */
  key(name) {
    return this.keys.find((key) => key.name === name);
  }

  /** @param {string} key @returns {Settings} */
  settings(key) {
    const defaults = { name: key, quorums: {}, selfApproval: key === ADMIN_KEY, veto: false, chained: false };
    return this.policy.keys.find((one) => one.name === key) ?? { ...defaults, ownerConsent: this.#setApart.get(key) ?? false };
  }

  /** @param {Agent | string} who an agent, or the name of a party */
  revokes(who) {
    return Boolean(typeof who === 'string' ? this.party(who)?.revoked : who.revoked || this.party(who.node)?.revoked);
  }

  /** @param {string} agent */
  kind(agent) {
    return this.policy.people.some((person) => person.name === agent) ? 'person' : 'machine';
  }

  /** Returns true if this is the current card of an approver who is not revoked. @param {Pick<Card, 'name' | 'serial'>} card */
  lists(card) {
    const agent = this.agent(card.name);
    return agent?.serial === card.serial && !this.revokes(agent);
  }
}
