// A ring without devices: properly signed records and requests, and a coordinator that a test can make lie.
import { createHash, generateKeyPairSync, randomBytes, sign } from 'node:crypto';
import { EventEmitter, once } from 'node:events';
import { setTimeout as sleep } from 'node:timers/promises';
import { MockCa } from './mock-ca.js';
import { identityAt, jobRequest } from './mock-job.js';

export const PAGES = new URL('../../../authorizing-agent/src/main/resources/io/countersign/agent/console/', import.meta.url);
export const COORDINATOR = 'coordinator';
export const NODE = 'agents-1';
const DEVICES = ['amber', 'basalt', 'cobalt', 'dune', 'ember'];
const ALG = 'RSASSA-PKCS1-v1_5-SHA256';

const { makeKeys } = await import(new URL('core/keys.js', PAGES));
const { firstState } = await import(new URL('core/record.js', PAGES));

export const sha256 = (bytes) => createHash('sha256').update(bytes).digest('hex');
export const spki = ({ publicKey }) => publicKey.export({ type: 'spki', format: 'der' }).toString('hex');
export const payloadOf = (text) => JSON.parse(Buffer.from(text.split('.')[1], 'base64url'));
const now = () => Math.floor(Date.now() / 1000);
const encoded = (value) => Buffer.from(JSON.stringify(value)).toString('base64url');
const serialOf = (pair) => sha256(Buffer.from(spki(pair), 'hex')).slice(0, 32);
const idOf = (payload) => sha256(JSON.stringify(payload));

function jws(pair, type, payload) {
  const alg = pair.publicKey.asymmetricKeyType === 'rsa' ? 'RS256' : 'ES256';
  const input = `${encoded({ alg, kid: serialOf(pair), typ: `countersign-${type}+jws` })}.${encoded(payload)}`;
  return `${input}.${sign('sha256', Buffer.from(input), { key: pair.privateKey, dsaEncoding: 'ieee-p1363' }).toString('base64url')}`;
}

/** Changes fields of a signed object, and keeps its signature. */
export const altered = (text, fields) => text.replace(/\..*\./, `.${encoded({ ...payloadOf(text), ...fields })}.`);

/** Describes a document as a request or a batch does. */
export const described = (name, content) => ({ name, purpose: 'document', alg: ALG, size: Buffer.byteLength(content), digest: sha256(content) });

export class MockRing {
  passPhrase = 'tulip anvil harbour seventeen';
  admin = generateKeyPairSync('rsa', { modulusLength: 2048 });
  parties = Object.fromEntries([...DEVICES, COORDINATOR, NODE, 'build', 'pipeline'].map((name) => [name, generateKeyPairSync('ec', { namedCurve: 'P-256' })]));
  /** By id: `view`, `request`, `content`, `chains`, `review` and further `steps` of the timeline. A test may change each. */
  requests = new Map();
  /** The payloads of the approvals and dissents that arrived. */
  received = [];
  /** The files that the page sent to be compared. */
  copies = [];
  /** How often a page has ended its session at the node. */
  signOuts = 0;
  /** As the coordinator lists them. */
  delegations = [];
  /** The node's answers to entries of a release's evidence, by label. */
  entryReports = {};
  /** Entries that were signed in a slice, each with the fields in which its row of the history differs from the slice's. */
  sliced = [];
  /** The node's answer to any other evidence. */
  report = null;
  /** Fills the overview's fields of free text, if set. */
  freeText = null;
  /** The size of the history's pages; 0 for a coordinator that has no history. */
  pageSize = 50;
  /** The parameters of the last search. */
  searched = null;
  /** How many of the records the node has. */
  atNode = 2;
  /** The release key's in OpenPGP, as the node gives them. */
  fingerprints = [];
  ca = new MockCa();
  #changes = new EventEmitter().setMaxListeners(0);
  #version = 1;

  /** Makes a ring in which ada and ben approve. Only ada has a bundle. */
  static async create() {
    const ring = new MockRing();
    const role = (name) => ({ [COORDINATOR]: 'coordinator', [NODE]: 'agents', build: 'requester', pipeline: 'requester' })[name] ?? 'device';
    const modulus = Buffer.from(ring.admin.publicKey.export({ format: 'jwk' }).n, 'base64url').toString('hex');
    const keys = [['swa', 'admin'], ['release', 'document,x509,crl,ssh']].map(([name, purpose]) => ({
      record: jws(ring.admin, 'key', {
        v: 1, name, version: 1, purpose, threshold: 3, families: {}, algorithms: { parallel: [ALG] }, digestOnly: true, imported: false,
        quorums: Object.fromEntries(DEVICES.map((device) => [device, 2])),
        devices: DEVICES.map((device, index) => ({ index, name: device, serial: '', identity: '' })),
      }),
      families: [{ modulus, publicExponent: 65537 }], holders: DEVICES, deleted: false,
    }));
    const parties = Object.entries(ring.parties).map(([name, pair]) =>
      ({ name, role: role(name), address: '', identity: spki(pair), agreement: spki(pair), tls: '', formerTls: '', revoked: false }));
    const guards = DEVICES.map((device) => ({ device, sources: [COORDINATOR], need: 1 }));
    const first = { v: 1, ring: 'release', sequence: 0, previous: '0'.repeat(64), issued: now() - 86_400, parties, agents: [], keys, guards };
    ring.pin = idOf(first);
    const { card, bundle } = await makeKeys('ada', ring.pin, ring.passPhrase);
    const agents = Object.entries({ ada: Buffer.from(card.userKey).toString('hex'), ben: spki(ring.admin) }).flatMap(([name, userKey]) =>
      DEVICES.map((device) => ({ name, device, node: '', userKey, notAfter: now() + 9e6, revoked: false, keys: ['swa', 'release'] })));
    ring.bundle = bundle;
    ring.adaSerial = sha256(card.userKey).slice(0, 32);
    ring.records = [jws(ring.admin, 'ring', first)];
    ring.addPeople(first, agents);
    return ring;
  }

  addPeople(first, agents) {
    const { lists, policy, issued } = firstState(Buffer.from(JSON.stringify(first)), this.pin);
    const kept = (part) =>
      (Array.isArray(part) ? { size: part.length, set: [] } : Object.fromEntries(Object.entries(part).map(([name, each]) => [name, kept(each)])));
    const added = (list) => ({ size: list.length, set: list.map((entry, at) => ({ at, entry })) });
    const changes = JSON.stringify({
      record: { ...kept(lists), agents: added(agents) },
      policy: {
        ...kept(policy), people: added([{ name: 'ada' }, { name: 'ben' }]),
        requesters: added([{ name: 'pipeline', person: '', keys: ['release'], oidc: identityAt(this.admin) }]),
      },
      consents: {},
    });
    this.records.push(jws(this.admin, 'ring', { v: 3, ring: 'release', sequence: 1, previous: this.pin, issued, length: changes.length, offset: 0, changes }));
  }

  /** Adds a record in which the CI system's issuer has another key. */
  dropIssuerKey() {
    const last = payloadOf(this.records.at(-1));
    const delta = JSON.parse(last.changes);
    delta.policy.requesters.set[0].entry.oidc.keys = { later: 'c5'.repeat(256) };
    const changes = JSON.stringify(delta);
    this.records.push(jws(this.admin, 'ring', { ...last, sequence: last.sequence + 1, previous: idOf(last), issued: now(), length: changes.length, changes }));
  }

  /** Adds a record of version 4 in which ada may request as build. */
  linkAda() {
    const last = payloadOf(this.records.at(-1));
    const delta = JSON.parse(last.changes);
    delta.policy.requesters = { size: 2, set: [{ at: 1, entry: { name: 'build', person: 'ada', keys: ['release'] } }] };
    delta.policy.people.set[0].entry.agentClass = '';
    delta.policy.delegations.served = { size: 1, set: [{ at: 0, entry: { name: 'ada', node: NODE } }] };
    const changes = JSON.stringify(delta);
    this.atNode = this.records.push(jws(this.admin, 'ring', { ...last, v: 4, sequence: last.sequence + 1, previous: idOf(last), length: changes.length, changes }));
  }

  /** Adds a record that only changes the version. */
  upgrade(v) {
    const last = payloadOf(this.records.at(-1));
    this.records.push(jws(this.admin, 'ring', { ...last, v, sequence: last.sequence + 1, previous: idOf(last) }));
  }

  /** Adds a record of version 6 with the keys code, any `further` ones, and firmware, which only ben approves. */
  addKeys(further = []) {
    const last = payloadOf(this.records.at(-1));
    const delta = JSON.parse(last.changes);
    const [, model] = payloadOf(this.records[0]).keys;
    const keyOf = (name) => ({ ...model, record: jws(this.admin, 'key', { ...payloadOf(model.record), name }) });
    delta.record.keys = { size: 4 + further.length, set: ['code', 'firmware', ...further].map((name, at) => ({ at: 2 + at, entry: keyOf(name) })) };
    for (const { entry } of [...delta.record.agents.set, ...delta.policy.requesters.set]) entry.keys.push('code', ...further, ...(entry.name === 'ada' ? [] : ['firmware']));
    const changes = JSON.stringify(delta);
    this.records.push(jws(this.admin, 'ring', { ...last, v: 6, sequence: last.sequence + 1, previous: idOf(last), length: changes.length, changes }));
  }

  /** Adds a record in which a third person approves at every device. */
  addApprover(name) {
    this.#addRecord(({ record: { agents }, policy: { people } }) => {
      for (const { entry } of agents.set.slice(-DEVICES.length)) agents.set.push({ at: agents.size++, entry: { ...entry, name } });
      people.set.push({ at: people.size++, entry: { name } });
    });
  }

  /** Adds a record in which a key's shares open only for one request at a time. */
  lockKey(name) {
    this.#addRecord(({ policy }) => (policy.custody.keys = { size: 1, set: [{ at: 0, entry: { name, unlock: 'request' } }] }));
  }

  #addRecord(edit) {
    const last = payloadOf(this.records.at(-1));
    const delta = JSON.parse(last.changes);
    edit(delta);
    const changes = JSON.stringify(delta);
    this.records.push(jws(this.admin, 'ring', { ...last, sequence: last.sequence + 1, previous: idOf(last), length: changes.length, changes }));
  }

  /** Has ben give ada a plain delegation. */
  delegate(keys) {
    const terms = {
      v: 1, ring: this.pin, principal: 'ben', card: serialOf(this.admin), kind: 'plain', delegates: [{ name: 'ada', serial: this.adaSerial }],
      need: 1, notBefore: now(), until: now() + 3600, keys, count: 0, nonce: '0'.repeat(32),
    };
    this.delegations = [{ ...terms, delegates: ['ada'], state: 'active', certificate: jws(this.admin, 'delegation', terms) }];
  }

  /** Answers /v1/inbox/ID/release. */
  #release({ view }) {
    const [own, previous] = view.name.match(/[0-9a-f]{32}/g);
    const claiming = (id) => [...this.requests.values()].filter((one) => one.view.name.startsWith(`release ${id}`)).map(({ request }) => request);
    return { parts: claiming(own), previous: claiming(previous) };
  }

  /** Answers under /v1/inbox/own. */
  #own(id, evidence) {
    if (evidence) {
      const [request, content] = evidence.split(' ');
      const payload = payloadOf(request);
      const asked = this.ask(payload.name, Buffer.from(content, 'base64'), payload);
      this.requests.delete(asked.id);
      asked.id = asked.view.id = idOf(payload);
      this.requests.set(asked.id, Object.assign(asked, { request }));
      return asked.view;
    }
    return id ? this.requests.get(id) : { requests: this.views };
  }

  /** Returns a properly signed record that could follow the last. */
  nextRecord() {
    const last = payloadOf(this.records.at(-1));
    return jws(this.admin, 'ring', { ...last, sequence: last.sequence + 1, previous: idOf(last) });
  }

  /**
   * Adds a request. `fields` replace those that the requester signs, and `review` those of the node's description.
   * With a token's `claims`, a CI job signs it.
   */
  ask(name, text, fields = {}, review = {}, claims = null) {
    const payload = {
      v: 1, key: 'release', mode: 'any', ...described(name, text), form: 'content', requester: 'build',
      notBefore: now() - 600, notAfter: now() + 85_000, nonce: randomBytes(16).toString('hex'), ...fields,
    };
    const { key, digest, size, requester, notBefore, notAfter } = payload;
    const request = claims ? jobRequest(this.admin, this.pin, payload, claims) : jws(this.parties.build, 'request', payload);
    const id = idOf(payloadOf(request));
    const view = {
      id, name, key, algorithm: ALG, digest, size, requester, state: 'collecting', missing: 'waits for ada', culprits: [], reason: '',
      people: { have: 1, need: 2, text: 'people 1 of 2 (needs: ada)', approved: ['ben'], declined: [] },
      devices: { have: 4, need: 3 }, accepted: notBefore, notAfter, ended: 0,
    };
    const asked = { id, view, request, content: Buffer.from(text), chains: {}, review };
    this.requests.set(id, asked);
    this.changed();
    return asked;
  }

  /** Adds ben's signed approval, with a comment. */
  comment(asked, comment) {
    const { digest, key, purpose, notAfter } = payloadOf(asked.request);
    asked.chains = Object.fromEntries(DEVICES.map((device) => [device, [jws(this.admin, 'approval', {
      v: 3, request: asked.id, device, deviceSerial: serialOf(this.parties[device]), digest, key, purpose, agent: 'ben',
      issued: now(), expires: notAfter, kind: 'person', after: '', via: { certificate: '', statements: [] }, comment,
    })]]));
  }

  changed() {
    this.#version++;
    this.#changes.emit('change');
  }

  get views() {
    return [...this.requests.values()].map(({ view }) => view).reverse();
  }

  review({ request, entry, copy }) {
    const { review } = this.requests.get(idOf(payloadOf(request))) ?? {};
    const headline = { kind: 'Document', sentence: `sign ${payloadOf(request).name}` };
    const part = entry === undefined ? review : review?.entries?.[entry];
    if (copy) this.copies.push(Buffer.from(copy, 'base64url'));
    return { kind: 'text', title: 'text', headline, changes: [], items: [], cut: false, warnings: [], fingerprints: this.fingerprints, ...part };
  }

  history() {
    const records = this.records.map(payloadOf).map((record) => ({ sequence: record.sequence, issued: record.issued, hash: idOf(record), changes: [] }));
    return { ring: 'release', current: records.length - 1, records: records.reverse() };
  }

  /** Answers as the coordinator's API does. */
  async answer(target, { evidence }) {
    const { pathname, searchParams } = new URL(target, 'mock://coordinator');
    const [, , area, id, part, own] = pathname.split('/');
    if (id === 'own') return this.#own(own, evidence);
    if (area === 'challenge') return { challenge: '0'.repeat(32) };
    if (area === 'records') return this.records[id] && { record: this.records[id] };
    if (id === 'delegations' || id === 'rehearsal') return { delegations: this.delegations, questions: [] };
    if (searchParams.has('wait') && (id || searchParams.get('since') === String(this.#version))) {
      await Promise.race([once(this.#changes, 'change'), sleep(2000, null, { ref: false })]);
    }
    const visible = ({ key }) => key !== 'firmware';
    if (!id) return { requests: this.views.filter(visible), tag: String(this.#version) };
    const asked = this.requests.get(id);
    if (part === 'release') return asked && this.#release(asked);
    if (asked && !visible(asked.view)) return undefined;
    if (asked?.failure) return asked.failure;
    if (part === 'content') return asked?.content;
    if (evidence) this.#take(asked.view.people, evidence.split(' ').map(payloadOf));
    if (part === 'approval') for (const text of evidence.split(' ')) (asked.chains[payloadOf(text).device] ??= []).push(text);
    if (part === 'dissent') asked.chains = {};
    return asked && { view: asked.view, request: asked.request, chains: asked.chains };
  }

  #take(people, words) {
    this.received.push(...words);
    const [{ agent, act = 'approve', reason }] = words;
    people.approved = [...people.approved.filter((name) => name !== agent), ...(act === 'approve' ? [agent] : [])];
    people.have = people.approved.length;
    if (act === 'refuse') people.declined.push({ agent, lasting: true, reason });
    this.changed();
  }

  /** Answers under /v1/overview/history. Of the filters, only the state takes effect. */
  #pastRequests({ pathname, searchParams }) {
    const [id, part] = pathname.split('/').slice(4);
    if (part) return { evidence: `evidence of ${id}\n` };
    const entries = [...this.requests.values()].reverse().map(({ view, request }) => ({
      ...view, purpose: 'document', note: (request && payloadOf(request).note) ?? '', under: '',
      refusals: view.people.declined.map(({ agent, reason }) => ({ name: agent, by: [], text: reason })),
      job: view.requester === 'pipeline' ? { repository: 'acme/app', tag: 'v2.4.0' } : {}, approvals: view.people.approved.map((name) => ({ name, by: [], text: '', seen: this.requests.get(view.id)?.seen })),
    }));
    const sliced = this.sliced.find((entry) => [entry.id, entry.slice].includes(id));
    if (sliced) return { entry: { ...entries.find((entry) => entry.id === sliced.slice), ...sliced }, request: this.requests.get(sliced.slice).request, timeline: [] };
    if (id) return { entry: entries.find((entry) => entry.id === id), request: this.requests.get(id).request, timeline: this.overview(`/v1/overview/requests/${id}`).timeline };
    this.searched = Object.fromEntries(searchParams);
    const { state, after = 0 } = this.searched;
    const found = entries.filter((entry) => !state || entry.state === state);
    const end = Number(after) + this.pageSize;
    return { requests: found.slice(Number(after), end), next: end < found.length ? String(end) : '' };
  }

  overview(target) {
    const [, , , area, id] = target.split('?')[0].split('/');
    const texts = this.freeText ?? [];
    if (area === 'history') return this.#pastRequests(new URL(target, 'mock://coordinator'));
    if (area === 'activity') {
      const points = Array.from({ length: 180 }, (_, at) => {
        const signed = Math.round(9 + 7 * Math.sin(at / 14) + (at * at) % 5);
        const p50 = 900 + (at * 137) % 700;
        return { time: now() - (now() % 60) - (179 - at) * 60, accepted: signed + 1, signed, refused: at % 11 ? 0 : 2, expired: 0, p50, p95: p50 + 90 * signed };
      });
      return { since: points[0].time, points };
    }
    if (area === 'expiries') {
      const authorities = ['acme', ...texts].map((key) =>
        ({ key, notAfter: now() + 9e7, crlFrom: now(), crlUntil: now() + 6e5, limits: { acme: 'server', permit: key }, threshold: 2, validators: [key] }));
      return { time: now(), authorities, expiries: ['ada', 'ben', ...texts].map((name, at) => ({ kind: 'card', name, notAfter: now() + 9e5 + at * 5e6 })) };
    }
    if (area === 'protections') {
      const row = (title, state, more) => ({ title, state, lacking: [], unknown: [], text: '', risk: '', steps: [], ...more });
      const step = (shell) => ({ command: [], action: '', node: '', approvers: 'the administrators', condition: '', shell });
      return {
        protections: [
          row('Newest records', 'has'),
          row('Admin key locked', 'lacks', { lacking: ['swa'], risk: 'no card is needed', steps: [step('countersign key settings swa --unlock request')] }),
          row('Devices under tokens', 'unknown', { unknown: [DEVICES[2]], text: 'a device reports its token only while it answers' }),
          ...texts.map((text) => row(text, text, { lacking: [text], text, steps: [step(text)] })),
        ],
      };
    }
    if (area && !id) return { requests: this.views.slice(0, 50), total: this.requests.size, next: '' };
    if (area && !this.requests.has(id)) return { status: 404, code: 'not-found', detail: 'no such request' };
    if (area) {
      const { view, steps: further = [] } = this.requests.get(id);
      const steps = [['accepted', 'build', [], ''], ['approved', 'ben', DEVICES, ''], ...further, ...texts.map((text) => ['refused', text, [text], text])];
      return { view, timeline: steps.map(([what, who, devices, detail], at) => ({ time: view.accepted + 140 * at, what, who, devices, detail })) };
    }
    const alarms = texts.map((event) => ({ event, count: 1 }));
    return {
      status: {
        record: 1, coordinator: COORDINATOR, halted: texts.join(' '), open: this.requests.size,
        devices: DEVICES.map((name, at) => ({ name, state: at === 2 ? 'down' : 'up', reason: '', alarms: at ? [] : alarms })),
        keys: ['swa', 'release'].map((name) => ({ name, purpose: name === 'swa' ? 'admin' : 'document', bits: 3072, usable: 4 })),
      },
      nodes: [...DEVICES, COORDINATOR, NODE, ...texts].map((name, at) => ({
        name, role: DEVICES[at] ? 'device' : name, site: texts.at(-at) ?? ['north', 'south', 'west'][(at >> 1) % 3], answerMillis: at === 2 ? 3e5 : 400, heartbeatMillis: at === 2 ? 3e5 : 900,
      })),
      margins: ['swa', 'release'].map((key) => ({ key, devices: DEVICES, threshold: 3, spare: 1, needed: texts })),
      findings: [`device ${DEVICES[2]}`, ...texts].map((subject, at) => ({
        subject, state: 'needs-step', text: at ? subject : 'does not answer',
        cure: [{ command: ['node', 'start', at ? subject : DEVICES[2]], action: '', node: '', approvers: '', condition: '' }],
      })),
    };
  }
}
