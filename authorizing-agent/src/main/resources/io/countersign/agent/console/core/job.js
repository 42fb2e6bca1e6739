// Verifies the request of a CI job: see "Requests of CI jobs" in the manual's formats.
import { base64url, concat, equal, fromBase64url, fromHex, fromUtf8, hex, sha256, utf8 } from './bytes.js';
import { check } from './errors.js';
import { readJson } from './json.js';
import { publicKey, verifies } from './jws.js';

/** @import {Bytes} from './bytes.js' */
/** @import {Jws} from './jws.js' */
/** @typedef {{issuer: string, keys: Record<string, string>, claims: Record<string, string>}} OidcIdentity */

const SIGNATURE_BYTES = 64;
const KEY_BYTES = 91;
const ROUNDS = 8;
const SHA256_INFO = '003031300d060960864801650304020105000420';

/** @param {Bytes} bytes @param {number} at */
const uint16 = (bytes, at) => (bytes[at] << 8) | bytes[at + 1];

/** @param {bigint} base @param {number} exponent @param {bigint} n */
const power = (base, exponent, n) =>
  [...exponent.toString(2)].reduce((result, bit) => (result * result * (bit === '1' ? base : 1n)) % n, 1n);

/** @param {bigint} value @param {bigint} n */
function inverse(value, n) {
  let [a, b, x, y] = [value, n, 1n, 0n];
  while (b) [a, b, x, y] = [b, a % b, y, x - (a / b) * y];
  check(a === 1n, 'oidc:signature', "the issuer's key is not valid");
  return (x + n) % n;
}

/**
 * Checks a Guillou-Quisquater proof that the statement's maker knows the token's RSA signature.
 * @param {string} modulus in hex @param {string} token without its signature @param {Bytes} statement @param {Bytes} proof
 */
async function proves(modulus, token, statement, proof) {
  const n = BigInt(`0x${modulus}`);
  const size = modulus.length / 2;
  if (proof.length !== ROUNDS * (2 + size)) return false;
  const padded = (SHA256_INFO + hex(await sha256(utf8(token)))).padStart(modulus.length - 4, 'f');
  const base = inverse(BigInt(`0x01${padded}`), n);
  const hashed = [utf8('countersign-oidc-proof-1'), await sha256(statement), fromHex(modulus)];
  for (let round = 0, at = 2 * ROUNDS; round < ROUNDS; round++, at += size) {
    const response = BigInt(`0x${hex(proof.slice(at, at + size))}`);
    if (response === 0n || response >= n) return false;
    const commitment = (power(response, 65_537, n) * power(base, uint16(proof, 2 * round), n)) % n;
    hashed.push(fromHex(commitment.toString(16).padStart(modulus.length, '0')));
  }
  return equal((await sha256(concat(...hashed))).slice(0, 2 * ROUNDS), proof.slice(0, 2 * ROUNDS));
}

/** @param {unknown} value a claim */
const textOf = (value) => (['string', 'boolean'].includes(typeof value) || Number.isInteger(value) ? String(value) : '');

/** A name that starts with a slash is a JSON Pointer. @param {any} claims @param {string} name */
function claimAt(claims, name) {
  const steps = name.startsWith('/') ? name.slice(1).split('/').map((step) => step.replaceAll('~1', '/').replaceAll('~0', '~')) : [name];
  return steps.reduce((value, step) => (value && typeof value === 'object' && Object.keys(value).includes(step) ? value[step] : undefined), claims);
}

/** @param {Record<string, unknown>} claims */
function factsOf(claims) {
  const first = (/** @type {string[]} */ ...names) => names.map((name) => textOf(claims[name])).find(Boolean) ?? '';
  const repository = first('repository', 'project_path');
  const built = first('build_tag') ? `refs/tags/${first('build_tag')}` : first('build_branch') && `refs/heads/${first('build_branch')}`;
  const ref = built || first('ref_path', 'ref');
  const kind = ref.startsWith('refs/tags/') ? 'Tag' : 'Ref';
  const facts = {
    Repository: repository,
    Subject: repository ? '' : first('sub'),
    [ref.startsWith('refs/heads/') ? 'Branch' : kind]: ref.replace(/^refs\/(heads|tags)\//, ''),
    Commit: first('sha', 'build_commit'),
    Workflow: first('workflow_ref', 'ci_config_ref_uri'),
    'Reusable workflow': first('job_workflow_ref') === first('workflow_ref') ? '' : first('job_workflow_ref'),
    Event: first('event_name', 'pipeline_source'),
    Run: first('pipeline_slug') ? first('build_number') : first('run_id', 'pipeline_id', 'oidc.circleci.com/pipeline-id', 'pipelineUuid'),
    Actor: first('actor', 'user_login'),
    Issuer: first('iss'),
  };
  return Object.fromEntries(Object.entries(facts).filter(([, value]) => value));
}

/** Finds the token's header and claims in a request's signature. @param {Bytes} signature */
function tokenIn(signature) {
  const credential = signature.slice(SIGNATURE_BYTES);
  const headerEnd = KEY_BYTES + 2 + uint16(credential, KEY_BYTES);
  const end = headerEnd + 2 + uint16(credential, headerEnd);
  return { credential, end, parts: [credential.slice(KEY_BYTES + 2, headerEnd), credential.slice(headerEnd + 2, end)] };
}

/** Returns all claims of a request that `verifyJob` found to be a job's; otherwise none. @param {import('./request.js').Signed} signed */
export const claimsOf = ({ job, text }) => (job ? readJson('oidc:token', tokenIn(fromBase64url(text.split('.')[2])).parts[1]) : {});

/** Returns the claims of the token whose holder signed. @param {Jws} jws @param {OidcIdentity} identity */
async function signerOf(jws, identity) {
  const { credential, end, parts } = tokenIn(jws.signature);
  check(jws.alg === 'ES256' && jws.kid === 'oidc' && end < credential.length, 'oidc:token', 'the request has no OIDC token');
  const key = await publicKey('ES256', hex(credential.slice(0, KEY_BYTES)));
  const input = concat(utf8(jws.text.slice(0, jws.text.lastIndexOf('.'))), credential);
  check(await verifies(key, input, jws.signature.slice(0, SIGNATURE_BYTES)), 'oidc:signature', "the job's signature does not verify");

  const [header, claims] = parts.map((part) => readJson('oidc:token', part));
  check(header.alg === 'RS256' && !('crit' in header), 'oidc:token', 'the token is not signed with RS256');
  check(claims.iss === identity.issuer, 'oidc:issuer', 'the token is of another issuer');
  const modulus = identity.keys[textOf(header.kid)];
  check(typeof modulus === 'string', 'oidc:key', "the ring does not pin the token's key");
  const held = await proves(modulus, parts.map(base64url).join('.'), credential.slice(0, end), credential.slice(end));
  check(held, 'oidc:signature', 'the signer has not proved that it holds this token');
  return claims;
}

/**
 * Returns the job's verified facts by label, or nothing if the request's id does not cover them, as for a batch's entry.
 * @param {Jws} jws @param {{nonce: string, notBefore: number, notAfter: number}} request
 * @param {OidcIdentity} identity @param {string} genesis the ring's fingerprint
 */
export async function verifyJob(jws, { nonce, notBefore, notAfter }, identity, genesis) {
  const claims = await signerOf(jws, identity);
  const audiences = [claims.aud].flat();
  const plain = `countersign:${genesis}`;
  const key = jws.signature.slice(SIGNATURE_BYTES, SIGNATURE_BYTES + KEY_BYTES);
  const audience = identity.claims.aud === `${plain}:*` ? `${plain}:${hex(await sha256(key))}` : plain;
  check(audiences.length === 1 && audiences[0] === audience, 'oidc:audience', 'the token is for another ring or key');
  for (const [name, wanted] of Object.entries(identity.claims)) {
    const values = [claimAt(claims, name)].flat().map(textOf);
    const matches = values.some((value) => (wanted.endsWith('*') ? value.startsWith(wanted.slice(0, -1)) : value === wanted));
    check(matches, 'oidc:claim', `the token has another ${name}`);
  }
  check(Number.isInteger(claims.exp) && notBefore < claims.exp, 'oidc:expired', 'the token expired before the request began');
  check(notAfter <= claims.exp + 30 * 86_400, 'oidc:validity', 'the request outlives its token by over 30 days');
  const blank = utf8(fromUtf8(jws.payload).replaceAll(nonce, '0'.repeat(32)));
  if (!hex(await sha256(concat(blank, jws.signature.slice(SIGNATURE_BYTES)))).startsWith(nonce)) return undefined;
  check(notBefore >= Math.max(claims.iat, claims.nbf ?? 0) - 120, 'oidc:not-yet', 'the request began before its token');
  return factsOf(claims);
}
