// A node's web server and key store on loopback: the real pages and policy, in front of a mock ring.
import { createCipheriv, createDecipheriv, createPublicKey, diffieHellman, hkdfSync, randomBytes } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync } from 'node:fs';
import { readFile } from 'node:fs/promises';
import { createServer } from 'node:http';
import { buffer } from 'node:stream/consumers';
import { COORDINATOR, NODE, PAGES, spki } from './mock-ring.js';
import { press, reach } from './people.js';

const RULES = new URL('../../node/src/main/java/io/countersign/deploy/web/internal/BrowserRules.java', import.meta.url);
const POLICY = /POLICY =\s*"(.*?)";\n/s.exec(readFileSync(RULES, 'utf8'))[1].replace(/"\s*\+ "/g, '');
const TYPES = { html: 'text/html; charset=utf-8', js: 'text/javascript', css: 'text/css', svg: 'image/svg+xml' };
const HEADER = 112;

const number = (value, bytes) => Buffer.from(value.toString(16).padStart(2 * bytes, '0'), 'hex');
const join = (fields) => Buffer.concat(fields.map((field) => Buffer.from(field)).flatMap((field) => [number(field.length, 4), field]));

function split(bytes) {
  const end = bytes.length && 4 + bytes.readUInt32BE();
  return end ? [bytes.subarray(4, end), ...split(bytes.subarray(end))] : [];
}

/** Opens a sealed call, and seals the handler's answer: bytes, JSON, or a problem with a `status`. */
async function sealed(ring, recipient, call, handler) {
  const sender = call.subarray(1, 92);
  const hkdf = (secret, info) => Buffer.from(hkdfSync('sha256', secret, sender, info, 32));
  const publicKey = createPublicKey({ key: sender, format: 'der', type: 'spki' });
  const shared = diffieHellman({ privateKey: ring.parties[recipient].privateKey, publicKey });
  const session = hkdf(shared, join(['countersign/sealed-call/1', ring.pin, recipient]));
  const header = call.subarray(0, HEADER);
  const opener = createDecipheriv('aes-256-gcm', hkdf(session, 'call'), header.subarray(-12)).setAAD(header).setAuthTag(call.subarray(-16));
  const [, target, , , body] = split(Buffer.concat([opener.update(call.subarray(HEADER, -16)), opener.final()]));
  const answer = (await handler(String(target), body.length ? JSON.parse(body) : {})) ?? { status: 404, code: 'not-found', detail: 'no such thing' };
  const status = answer.code ? answer.status : 200;
  const content = Buffer.isBuffer(answer) ? answer : JSON.stringify(answer);
  const plain = Buffer.concat([number(Date.now(), 8), join([number(status, 4), 'application/json', content])]);
  const nonce = randomBytes(12);
  const sealer = createCipheriv('aes-256-gcm', hkdf(session, 'answer'), nonce).setAAD(header);
  return Buffer.concat([nonce, sealer.update(plain), sealer.final(), sealer.getAuthTag()]);
}

/** Serves a MockRing. It accepts every second factor and signature, since the page is what is tested. */
export async function serve(ring) {
  const account = { device: 'amber', state: 'active', nextEnrolment: '', totp: true, passkeys: [] };
  const store = (target, body) => ({
    '/sign-in': () => ({ session: randomBytes(16).toString('hex'), bundle: ring.bundle }),
    '/sign-out': () => ({ count: ++ring.signOuts }),
    '/records': () => ({ records: ring.records.slice(body.from, ring.atNode), latest: ring.atNode - 1 }),
    '/overview': () => ring.overview(body.target),
  })[target]?.() ?? account;
  const api = {
    '/api/hello': () => ({
      ring: ring.pin, ringName: 'release', node: NODE, agreementKey: spki(ring.parties[NODE]), passkeys: false, local: false, coordinators: [COORDINATOR],
    }),
    '/api/store': (body) => sealed(ring, NODE, body, store),
    [`/api/host/${COORDINATOR}`]: (body) => sealed(ring, COORDINATOR, body, (target, posted) => ring.answer(target, posted)),
    '/api/review': (body) => ring.review(JSON.parse(body)),
    '/api/evidence': (body) => ring.entryReports[JSON.parse(body).entry] ?? ring.report,
    ...Object.fromEntries(['certificates', 'ca-file', 'certificate-draft', 'revocation-draft'].map((name) => [`/api/${name}`, (body) => ring.ca.answer(name, JSON.parse(body))])),
    '/api/history': () => ring.history(),
  };
  const server = createServer(async (request, response) => {
    const path = request.url === '/' ? '/index.html' : request.url;
    const answer = Object.hasOwn(api, path)
      ? await api[path](await buffer(request))
      : /^[a-z0-9/-]+\.\w+$/.test(path) && (await readFile(new URL(`.${path}`, PAGES)).catch(() => null));
    response.writeHead(answer ? 200 : 404, {
      'Content-Security-Policy': POLICY, 'Cache-Control': 'no-store', 'Content-Type': TYPES[path.split('.')[1]] ?? 'application/json',
    });
    response.end(Buffer.isBuffer(answer) ? answer : JSON.stringify(answer));
  }).listen(0, '127.0.0.1');
  await once(server, 'listening');
  const url = `http://127.0.0.1:${server.address().port}/`;
  return {
    url,
    close: () => server.close().closeAllConnections(),
    async signIn({ page }, hash = '', look = () => {}) {
      await page.goto(url + hash);
      await page.getByLabel('Name').fill('ada');
      await look();
      await page.getByLabel('Six-digit code').fill('000000');
      await press(page, 'Continue');
      await page.getByLabel('Pass phrase').fill(ring.passPhrase);
      await press(page, 'Sign in');
      await reach(page, page.getByRole('button', { name: 'Sign out' }));
    },
  };
}
