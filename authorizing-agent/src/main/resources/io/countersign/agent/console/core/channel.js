// Sealed calls: the page's end of a session with the key store or a coordinator. The web server
// only relays them. The layout is described in cryptography.md and in SessionKeys.java.

const KEY_BYTES = 91;
const NONCE_BYTES = 12;
const WRONG_TIME = 0;
/** The recipient remembers a call for longer than this, which makes a repeat after WRONG_TIME safe. */
const TIMEOUT_MS = 110_000;
export const TOO_LARGE = 413;
export const TOO_LARGE_TEXT = 'This is too large for the console. Use the command line for it.';
const P256 = { name: 'ECDH', namedCurve: 'P-256' };
const utf8 = new TextEncoder();
const fromUtf8 = new TextDecoder();

/**
 * @typedef {object} Call
 * @property {string} method
 * @property {string} target path and query, in ASCII
 * @property {string} [authorization] a Countersign-Call value, or a session's token
 * @property {string} [contentType] application/json, unless given or there is no body
 * @property {Uint8Array | string} [body]
 * @property {AbortSignal} [signal]
 */

/**
 * @typedef {object} Answer
 * @property {number} status
 * @property {string} contentType
 * @property {Uint8Array} body
 * @property {() => string} text
 * @property {() => any} json
 */

/** @typedef {(sealed: Uint8Array, signal: AbortSignal) => Promise<Uint8Array>} Transport */

/**
 * @typedef {object} Channel
 * @property {(call: Call) => Promise<Answer>} call resolves for every status that the recipient gave
 * @property {() => number} now the recipient's time in epoch milliseconds, as of its last answer
 * @property {Uint8Array} session the ephemeral public key, by which the recipient knows this session
 */

/** A call without an authentic answer. It may or may not have taken effect. */
export class ChannelError extends Error {
  /**
   * @param {'unreachable' | 'relay' | 'altered' | 'time'} code
   * @param {string} message
   * @param {number} [status] the relay's HTTP status, which is not authenticated
   */
  constructor(code, message, status = 0) {
    super(message);
    this.name = 'ChannelError';
    this.code = code;
    this.status = status;
  }
}

/**
 * Returns a transport that posts to a relay, such as /api/store.
 * @param {string} url
 * @returns {Transport}
 */
export function relay(url) {
  return async (sealed, signal) => {
    let response;
    let body;
    try {
      response = await fetch(url, {
        method: 'POST',
        headers: { 'Content-Type': 'application/octet-stream' },
        body: new Uint8Array(sealed),
        credentials: 'omit',
        redirect: 'error',
        signal,
      });
      body = new Uint8Array(await response.arrayBuffer());
    } catch (error) {
      if (signal.aborted && signal.reason?.name !== 'TimeoutError') throw error;
      throw new ChannelError('unreachable', 'The server does not answer. Check your connection and try again.');
    }
    if (!response.ok) throw new ChannelError('relay', refusal(response.status, body), response.status);
    return body;
  };
}

/**
 * Describes an error that was sent in clear, by the relay or by a recipient that did not open the call.
 * @param {number} status
 * @param {Uint8Array} body
 */
function refusal(status, body) {
  if (status === TOO_LARGE) return TOO_LARGE_TEXT;
  try {
    return `The call was not delivered (HTTP ${status}): ${JSON.parse(fromUtf8.decode(body)).detail.slice(0, 300)}`;
  } catch {
    return `The call was not delivered (HTTP ${status}). Try again in a moment.`;
  }
}

/**
 * Starts a session with one recipient, under a new ephemeral key.
 * @param {object} to
 * @param {string} to.ring the hash of record 0, in hex
 * @param {string} to.recipient the recipient's name in the record
 * @param {Uint8Array} to.agreementKey its agreement key from a verified record, as SubjectPublicKeyInfo
 * @param {Transport} to.transport
 * @param {() => number} [to.clock]
 * @returns {Promise<Channel>}
 */
export async function openChannel({ ring, recipient, agreementKey, transport, clock = Date.now }) {
  const own = await crypto.subtle.generateKey(P256, false, ['deriveBits']);
  const session = new Uint8Array(await crypto.subtle.exportKey('spki', own.publicKey));
  const keys = await sessionKeys(own.privateKey, session, agreementKey, ring, recipient);
  let offset = 0;

  /** @param {Call} call */
  async function exchange(call) {
    const deadline = AbortSignal.timeout(TIMEOUT_MS);
    const nonce = crypto.getRandomValues(new Uint8Array(NONCE_BYTES));
    const sealed = await sealCall(keys, clock() + offset, nonce, call);
    const reply = await transport(sealed, call.signal ? AbortSignal.any([call.signal, deadline]) : deadline);
    const { time, answer } = await openAnswer(keys, sealed, reply);
    offset = time - clock();
    return answer;
  }

  return {
    session,
    now: () => clock() + offset,
    async call(call) {
      let answer = await exchange(call);
      if (answer.status === WRONG_TIME) answer = await exchange(call);
      if (answer.status === WRONG_TIME) {
        throw new ChannelError('time', `The call took too long to reach ${recipient}. Try again.`);
      }
      return answer;
    },
  };
}

/** @typedef {{sender: Uint8Array, recipient: string, call: CryptoKey, answer: CryptoKey}} SessionKeys */

/**
 * @param {CryptoKey} privateKey the ephemeral key
 * @param {Uint8Array} sender its public key
 * @param {Uint8Array} agreementKey
 * @param {string} ring
 * @param {string} recipient
 * @returns {Promise<SessionKeys>}
 */
export async function sessionKeys(privateKey, sender, agreementKey, ring, recipient) {
  const { subtle } = crypto;
  const peer = await subtle.importKey('spki', new Uint8Array(agreementKey), P256, false, []);
  /** @param {Uint8Array} info */
  const hkdf = (info) => ({ name: 'HKDF', hash: 'SHA-256', salt: sender, info });
  /** @param {ArrayBuffer} secret */
  const absorb = async (secret) => {
    const key = await subtle.importKey('raw', secret, 'HKDF', false, ['deriveBits', 'deriveKey']);
    new Uint8Array(secret).fill(0);
    return key;
  };
  const shared = await absorb(await subtle.deriveBits({ name: 'ECDH', public: peer }, privateKey, 256));
  const info = encode(['countersign/sealed-call/1', ring, recipient]);
  const session = await absorb(await subtle.deriveBits(hkdf(info), shared, 256));
  /** @param {string} direction @param {KeyUsage} use */
  const key = (direction, use) =>
    subtle.deriveKey(hkdf(utf8.encode(direction)), session, { name: 'AES-GCM', length: 256 }, false, [use]);
  return { sender, recipient, call: await key('call', 'encrypt'), answer: await key('answer', 'decrypt') };
}

/**
 * @param {SessionKeys} keys
 * @param {number} time
 * @param {Uint8Array} nonce
 * @param {Call} call
 */
export async function sealCall(keys, time, nonce, { method, target, authorization = '', contentType, body = '' }) {
  const stamp = new Uint8Array(8);
  new DataView(stamp.buffer).setBigInt64(0, BigInt(Math.round(time)));
  const header = join([Uint8Array.of(1), keys.sender, stamp, nonce]);
  const plain = encode([method, target, authorization, contentType ?? (body.length ? 'application/json' : ''), body]);
  const gcm = { name: 'AES-GCM', iv: nonce, additionalData: header };
  return join([header, new Uint8Array(await crypto.subtle.encrypt(gcm, keys.call, plain))]);
}

/**
 * @param {SessionKeys} keys
 * @param {Uint8Array} call the sealed call, to which the answer is bound
 * @param {Uint8Array} sealed
 * @returns {Promise<{time: number, answer: Answer}>}
 */
export async function openAnswer(keys, call, sealed) {
  const header = call.subarray(0, 1 + KEY_BYTES + 8 + NONCE_BYTES);
  const gcm = { name: 'AES-GCM', iv: sealed.subarray(0, NONCE_BYTES), additionalData: header };
  try {
    const plain = await crypto.subtle.decrypt(gcm, keys.answer, sealed.slice(NONCE_BYTES));
    const view = new DataView(plain);
    const typeLength = view.getUint32(16);
    const body = new Uint8Array(plain, 24 + typeLength, view.getUint32(20 + typeLength));
    const text = () => fromUtf8.decode(body);
    const contentType = fromUtf8.decode(new Uint8Array(plain, 20, typeLength));
    const answer = { status: view.getUint32(12), contentType, body, text, json: () => JSON.parse(text()) };
    return { time: Number(view.getBigInt64(0)), answer };
  } catch {
    const message = `The answer is not from ${keys.recipient}, or was altered on its way. Tell the ring's operator.`;
    throw new ChannelError('altered', message);
  }
}

/**
 * Prefixes each field with its length.
 * @param {(Uint8Array | string)[]} fields
 */
function encode(fields) {
  return join(
    fields.flatMap((field) => {
      const bytes = typeof field === 'string' ? utf8.encode(field) : field;
      const length = new Uint8Array(4);
      new DataView(length.buffer).setUint32(0, bytes.length);
      return [length, bytes];
    }),
  );
}

/** @param {Uint8Array[]} parts */
function join(parts) {
  const all = new Uint8Array(parts.reduce((sum, part) => sum + part.length, 0));
  let at = 0;
  for (const part of parts) {
    all.set(part, at);
    at += part.length;
  }
  return all;
}
