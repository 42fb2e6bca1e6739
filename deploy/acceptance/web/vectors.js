// The inputs and results that PageVectorsIT froze, and a mock coordinator that serves them.
import { createPrivateKey, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { gunzipSync } from 'node:zlib';

export const core = (name) => import(`../../../authorizing-agent/src/main/resources/io/countersign/agent/console/core/${name}.js`);
const { Calls } = await core('calls');
const { Inbox } = await core('inbox');
const { Ring } = await core('ring');
const { hex, sha256 } = await core('bytes');

const file = new URL('../../../authorizing-agent/src/test/resources/page-vectors.json.gz', import.meta.url);
export const { inputs, expected } = JSON.parse(gunzipSync(readFileSync(file)));

const payloadBytes = (jws) => Buffer.from(jws.split('.')[1], 'base64url');
export const payload = (jws) => JSON.parse(payloadBytes(jws));
export const history = (name) => inputs.histories[name].map((at) => inputs.records[at]);
export const pinned = async (texts) => Ring.pinned(texts, hex(await sha256(payloadBytes(texts[0]))));

/** Changes a signed object's payload, and keeps its signature. */
export function tampered(jws, from, to) {
  const [header, , signature] = jws.split('.');
  return [header, Buffer.from(String(payloadBytes(jws)).replace(from, to)).toString('base64url'), signature].join('.');
}

export const answer = (value, status = 200) => ({ status, body: Buffer.from(JSON.stringify(value)) });
export const problem = (status, code, detail) => answer({ code, detail }, status);

/** Returns a person's inbox at a coordinator that has one request. A test may change any field of `mock`. */
export async function scene(name, acting) {
  const { person, id, request, content, chains } = inputs.decisions[name];
  const { alg, ...stated } = payload(request);
  const mock = {
    records: history('people'),
    request,
    chains,
    content: Buffer.from(content, 'base64'),
    view: { ...stated, id, algorithm: alg, state: 'collecting', people: { approved: [] } },
    intercept: () => null,
    received: [],
  };
  async function send(to, message) {
    const special = mock.intercept(message, to);
    if (special) return special;
    const [, , area, which, part] = message.target.split('?')[0].split('/');
    if (area === 'challenge') return answer({ challenge: '0'.repeat(32) });
    if (area === 'records') return mock.records[which] ? answer({ record: mock.records[which] }) : problem(404, 'not-found', '');
    if (!which) return answer({ requests: [mock.view], tag: mock.view.state });
    if (part === 'content') return mock.content ? { status: 200, body: mock.content } : problem(404, 'not-found', '');
    if (part) mock.received.push(...JSON.parse(Buffer.from(message.body)).evidence.split(' '));
    return answer({ view: mock.view, request: mock.request, chains: mock.chains });
  }
  const ring = await pinned(mock.records);
  const key = createPrivateKey({ key: Buffer.from(inputs.cards[person], 'base64'), format: 'der', type: 'pkcs8' });
  const card = { name: person, serial: ring.agent(person).serial, sign: async (bytes) => sign('sha256', bytes, key) };
  return { id, mock, ring, card, send, inbox: new Inbox(new Calls({ ring, card, send }), acting, () => inputs.now * 1000) };
}
