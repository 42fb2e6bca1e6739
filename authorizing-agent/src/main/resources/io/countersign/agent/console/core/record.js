// The forms of configuration records, and how one follows from another. Pure: ring.js checks signatures.
import { check } from './errors.js';
import { readJson, readVersioned, shaped } from './json.js';

/**
 * @typedef {object} Policy the lists of the manual's "Configuration records"; empty before version 3
 * @property {{name: string, title: string, agentClass: string, enrolment: string}[]} people
 * @property {{name: string, enrolment: string, rules: any[]}[]} machines
 * @property {{name: string, person: string, keys: string[], oidc?: import('./job.js').OidcIdentity}[]} requesters
 * @property {Settings[]} keys
 * @property {any[]} manufacturers
 * @property {{name: string, device: string, quorum: number, keys: string[]}[]} classes
 * @property {any[]} limits
 * @property {Record<string, any[]>} custody
 * @property {Record<string, any[]>} delegations
 * @property {Record<string, any[]>} services
 * @property {Record<string, any[]>} software
 */

/**
 * @typedef {{name: string, quorums: Record<string, number>, selfApproval: boolean, veto: boolean,
 *   chained: boolean, ownerConsent: boolean}} Settings
 * @typedef {{name: string, role: string, address: string, identity: string, agreement: string, tls: string,
 *   formerTls: string, revoked: boolean}} PartyEntry
 * @typedef {{name: string, device: string, node: string, userKey: string, notAfter: number, revoked: boolean,
 *   keys: string[]}} AgentEntry
 * @typedef {{record: string, families: any[], holders: string[], deleted: boolean}} KeyEntry
 * @typedef {{parties: PartyEntry[], agents: AgentEntry[], keys: KeyEntry[], guards: any[]}} Lists
 * @typedef {{v: number, ring: string, sequence: number, previous: string, issued: number, hash: string,
 *   lists: Lists, policy: Policy, pending: {length: number, text: string}}} State
 */

const CODE = 'ring-record';
const FRAME = { v: Number, ring: String, sequence: Number, previous: String, issued: Number };
const LISTS = {
  parties: [
    { name: String, role: String, address: String, identity: String, agreement: String, tls: String,
      formerTls: String, revoked: Boolean },
  ],
  agents: [
    { name: String, device: String, node: String, userKey: String, notAfter: Number, revoked: Boolean, keys: [String] },
  ],
  keys: [{ record: String, families: [Object], holders: [String], deleted: Boolean }],
  guards: [Object],
};
const WHOLE = { ...FRAME, ...LISTS };
const FIRST = { ...WHOLE, policy: Object };
const CHANGE = { ...FRAME, length: Number, offset: Number, changes: String };
const NOTHING = { length: 0, text: '' };
export const MAX_RECORD = 8 << 20;

/** @type {Policy} */
const NO_POLICY = {
  people: [], machines: [], requesters: [], keys: [], manufacturers: [], classes: [], limits: [],
  custody: { reshares: [], leaving: [], keys: [], copies: [], restores: [], origins: [] },
  delegations: { held: [], roles: [], services: [], revoked: [], served: [] },
  services: { domains: [], nodes: [], engines: [], exports: [] },
  software: { builds: [] },
};

/** @param {any} record @param {string} hash @param {Lists} lists @param {Policy} policy @returns {State} */
function state({ v, ring, sequence, previous, issued }, hash, { parties, agents, keys, guards }, policy) {
  const lists = shaped(CODE, { parties, agents, keys, guards }, LISTS);
  return { v, ring, sequence, previous, issued, hash, lists, policy, pending: NOTHING };
}

/** @param {Uint8Array} payload @param {string} hash */
export function firstState(payload, hash) {
  const record = readVersioned(CODE, payload, { 1: WHOLE, 3: FIRST, 5: FIRST, 6: FIRST });
  check(record.sequence === 0 && record.previous === '0'.repeat(64), CODE, 'the pinned record is not record 0');
  return state(record, hash, record, record.policy ?? NO_POLICY);
}

/** @param {State} last @param {Uint8Array} payload @param {string} hash @returns {State} */
export function nextState(last, payload, hash) {
  const record = readVersioned(CODE, payload, { 1: WHOLE, 2: CHANGE, 3: CHANGE, 4: CHANGE, 5: CHANGE, 6: CHANGE });
  const follows = record.ring === last.ring && record.sequence === last.sequence + 1 && record.previous === last.hash;
  check(follows, 'ring-record:sequence', `record ${record.sequence} does not follow record ${last.sequence}`);
  check(record.issued >= last.issued, 'ring-record:change', 'the record is dated before the current one');
  check(record.v >= last.v || last.v < 3, 'ring-record:change', 'the record is of an earlier version than the current one');
  if (record.v === 1) return state(record, hash, record, last.policy);

  const { length, offset, changes } = record;
  const continues = offset === last.pending.text.length && length === last.pending.length;
  check(offset === 0 || continues, CODE, 'the record does not continue the changes before it');
  const text = (offset === 0 ? '' : last.pending.text) + changes;
  check(changes && text.length <= length && length <= MAX_RECORD, CODE, 'the changes do not fit their length');
  check(!/[\x80-\uffff]/.test(changes), CODE, 'the changes are not ASCII');
  if (text.length < length) return { ...state(record, hash, last.lists, last.policy), pending: { length, text } };

  const delta =
    record.v === 2
      ? { record: readJson(CODE, text) }
      : readJson(CODE, text, { record: Object, policy: Object, consents: { '*': String } });
  /** @type {Lists} */
  const lists = edited(last.lists, delta.record);
  const kept = (/** @type {number} */ at) => last.lists.keys[at]?.families ?? [];
  lists.keys = lists.keys.map((key, at) => (key.families?.length ? key : { ...key, families: kept(at) }));
  return state(record, hash, lists, delta.policy ? edited(last.policy, delta.policy) : last.policy);
}

/** Applies edits to a list, or to each list in an object. @param {any} before @param {any} edits @returns {any} */
function edited(before, edits) {
  if (!Array.isArray(before)) {
    const names = Object.keys(before);
    shaped(CODE, edits, Object.fromEntries(names.map((name) => [name, Object])), 'a change');
    return Object.fromEntries(names.map((name) => [name, edited(before[name], edits[name])]));
  }
  const { size, set } = shaped(CODE, edits, { size: Number, set: [Object] });
  const after = before.slice(0, size);
  let last = -1;
  for (const { at, entry } of set) {
    check(Number.isInteger(at) && at > last && at <= after.length && entry, CODE, 'an edit is out of order or empty');
    after[(last = at)] = entry;
  }
  check(after.length === size, CODE, `a list has ${after.length} entries, not ${size}`);
  return after;
}
