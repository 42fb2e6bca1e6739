// An OpenID Connect issuer on loopback, with the token call of GitHub Actions, for a job of acme/app at the given commit and tag. It prints its URL.
// MOCK_PORT and MOCK_KEY, a private key in PEM, let it start again as the same issuer. A commit or tag that starts with '/' names a file that holds it.
// It also answers for the repository's id, and serves the file MOCK_CLIENT. With MOCK_GITHUB, its issuer has the path of GitHub Enterprise Server.
import { Buffer } from 'node:buffer';
import { createPublicKey, generateKeyPairSync, sign } from 'node:crypto';
import { readFileSync } from 'node:fs';
import { createServer } from 'node:http';
import { argv, env } from 'node:process';

const newKey = () => generateKeyPairSync('rsa', { modulusLength: 2048 });
let key = env.MOCK_KEY ? { privateKey: env.MOCK_KEY, publicKey: createPublicKey(env.MOCK_KEY) } : newKey();
const current = (value) => (value?.startsWith('/') ? readFileSync(value, 'utf8').trim() : value);
const encode = (part) => Buffer.from(JSON.stringify(part)).toString('base64url');
const base = env.MOCK_GITHUB ? '/_services/token' : '';
let issuer;

function job(query) {
  const [sha, tag] = argv.slice(2).map(current);
  const ref = tag ? `refs/tags/${tag}` : 'refs/heads/main';
  return query.has('pipeline')
    ? { sub: `project_path:acme/app:ref_type:tag:ref:${tag}`, project_path: 'acme/app', project_id: '123456', ref: tag, ref_type: 'tag', ref_path: ref, ref_protected: 'true', sha, pipeline_id: query.get('pipeline') }
    : { sub: `repo:acme/app:ref:${ref}`, repository: 'acme/app', repository_id: '123456', ref, ref_protected: 'true', sha, run_id: query.get('run') ?? '1', event_name: 'push' };
}

function token(query) {
  const iat = Math.floor(Date.now() / 1000);
  const text = [{ alg: 'RS256', kid: 'mock' }, { iss: issuer, aud: query.get('audience'), iat, exp: iat + 300, ...job(query) }].map(encode).join('.');
  return `${text}.${sign('sha256', Buffer.from(text), key.privateKey).toString('base64url')}`;
}

function answer({ url, headers }) {
  const { pathname: path, searchParams } = new URL(url, issuer);
  if (path === (base ? '/api/v3/repos/acme/app' : '/api/v4/projects/acme%2Fapp')) return { id: 123456 };
  if (path === '/countersign-client.zip' && env.MOCK_CLIENT) return readFileSync(env.MOCK_CLIENT);
  const pathname = path.startsWith(base) ? path.slice(base.length) : '';
  if (pathname === '/.well-known/openid-configuration') return { issuer, jwks_uri: `${issuer}/jwks` };
  if (pathname === '/jwks') return { keys: [{ ...key.publicKey.export({ format: 'jwk' }), kid: 'mock' }] };
  if (pathname === '/token' && headers.authorization === 'Bearer mock') return { value: token(searchParams) };
  if (pathname !== '/rotate') return undefined;
  key = newKey();
  return {};
}

const server = createServer((request, response) => {
  const body = answer(request);
  response.writeHead(body ? 200 : 403).end(Buffer.isBuffer(body) ? body : JSON.stringify(body ?? {}));
}).listen(Number(env.MOCK_PORT ?? 0), '127.0.0.1', () => {
  issuer = `http://127.0.0.1:${server.address().port}${base}`;
  console.log(issuer);
});
