// The page's end of the web server and of the key store behind it. See reference/api.md.
import { fromHex } from './bytes.js';
import { TOO_LARGE, TOO_LARGE_TEXT, openChannel, relay } from './channel.js';
import { afterCode } from './codes.js';
import { CallFailed, check } from './errors.js';
import { Ring } from './ring.js';

/**
 * @typedef {object} Hello what the web server says about itself; `Store.ring` verifies it
 * @property {string} ring
 * @property {string} ringName
 * @property {string} node
 * @property {string} agreementKey
 * @property {boolean} passkeys
 * @property {boolean} local
 * @property {string[]} coordinators
 */

/** @param {number} status @param {any} body */
function answered(status, body) {
  if (status >= 200 && status < 300 && body) return body;
  const { code = '', detail = `The server failed (HTTP ${status}). Try again in a moment.` } = body ?? {};
  throw new CallFailed(status, code, status === TOO_LARGE ? TOO_LARGE_TEXT : afterCode(code, detail));
}

/**
 * Calls the web server itself.
 * @param {string} url @param {RequestInit} [options]
 * @returns {Promise<any>}
 */
export async function fetchJson(url, options) {
  const response = await fetch(url, { credentials: 'omit', redirect: 'error', ...options }).catch(() => {
    throw new CallFailed(0, 'unreachable', 'The server does not answer. Check your connection and try again.');
  });
  return answered(response.status, await response.json().catch(() => null));
}

export class Store {
  static async connect() {
    /** @type {Hello} */
    const hello = await fetchJson('/api/hello');
    const to = { ring: hello.ring, recipient: hello.node, agreementKey: fromHex(hello.agreementKey) };
    return new Store(hello, await openChannel({ ...to, transport: relay('/api/store') }));
  }

  /** @param {Hello} hello @param {import('./channel.js').Channel} channel */
  constructor(hello, channel) {
    this.hello = hello;
    this.channel = channel;
  }

  /** Passkeys belong to the node's address, so a console on the person's own machine cannot use them. */
  get passkeys() {
    return this.hello.passkeys && !this.hello.local;
  }

  /** The node's time in epoch seconds. */
  now() {
    return Math.floor(this.channel.now() / 1000);
  }

  /** @param {string} operation such as `sign-in` @param {object} body @returns {Promise<any>} */
  async call(operation, body) {
    const answer = await this.channel.call({ method: 'POST', target: `/${operation}`, body: JSON.stringify(body) });
    return answered(answer.status, answer.contentType.includes('json') ? answer.json() : null);
  }

  /** @param {string} pin the hash of record 0 that the person trusts */
  expect(pin) {
    check(pin === this.hello.ring, 'ring', 'This server belongs to another ring than yours. Check the address, and tell the operator.');
  }

  /**
   * Fetches and verifies the records, and checks that they name this store's key.
   * @param {string} token an invitation or a proven session
   * @param {string} pin
   */
  async ring(token, pin) {
    const texts = [];
    for (let more = true; more;) {
      const { records, latest } = await this.call('records', { token, from: texts.length });
      texts.push(...records);
      more = records.length > 0 && texts.length <= latest;
    }
    const ring = await Ring.pinned(texts, pin);
    const node = ring.party(this.hello.node);
    const genuine = node && !node.revoked && node.agreement === this.hello.agreementKey;
    check(genuine, 'ring', "The ring's record does not list this server's key. Tell the operator.");
    return ring;
  }
}
