// Everything that a signed-in person's pages use. It lives in memory only, and `end` locks the keys.
import { base64url, utf8 } from './bytes.js';
import { Calls } from './calls.js';
import { CallFailed, isUnanswered } from './errors.js';
import { Inbox } from './inbox.js';
import { cardWith } from './keys.js';
import { fetchJson } from './store.js';

/** @import {OpenCard} from './keys.js' */
/** @import {Store} from './store.js' */

/**
 * @typedef {object} Account
 * @property {string} device
 * @property {'waiting' | 'active' | 'viewer'} state
 * @property {string} nextEnrolment empty unless a new key pair waits for the record
 * @property {boolean} totp
 * @property {string[]} passkeys
 */

/** @typedef {import('./keys.js').CardParts & {token: string, bundle: string}} Loan what another tab needs to use a session */

/**
 * Calls an operation that the card must sign.
 * @param {Store} store @param {OpenCard} card @param {string} session @param {string} operation
 * @param {Record<string, string | boolean | {kind: string, response: string}>} fields in the order of reference/api.md
 * @returns {Promise<Account>}
 */
async function signedCall(store, card, session, operation, fields) {
  const values = Object.values(fields).flatMap((value) => (typeof value === 'object' ? [value.kind, value.response] : String(value)));
  const lines = [`countersign/console/${operation}`, card.ring, store.hello.node, card.name, session, ...values];
  return store.call(operation, { session, ...fields, signature: base64url(await card.sign(utf8(lines.join('\n')))) });
}

export class Session {
  #store;
  #token;
  #end = new AbortController();

  /**
   * Proves to the store that the bundle was opened, and verifies the ring that it pins.
   * @param {Store} store @param {OpenCard} card @param {{session: string, bundle: string}} granted the answer to `sign-in`
   */
  static async start(store, card, granted) {
    store.expect(card.ring);
    const account = await signedCall(store, card, granted.session, 'prove', {});
    return new Session(store, card, granted, account, await store.ring(granted.session, card.ring));
  }

  /** Joins the session of another tab, if the store still knows it. @param {Store} store @param {Loan} loan */
  static async join(store, { token, bundle, holder, secrets }) {
    store.expect(holder.ring);
    const account = await store.call('account', { session: token });
    return new Session(store, await cardWith(holder, secrets), { session: token, bundle }, account, await store.ring(token, holder.ring));
  }

  /**
   * @param {Store} store @param {OpenCard} card @param {{session: string, bundle: string}} granted
   * @param {Account} account @param {import('./ring.js').Ring} ring
   */
  constructor(store, card, granted, account, ring) {
    this.#store = store;
    this.#token = granted.session;
    this.bundle = granted.bundle;
    this.passkeys = store.passkeys;
    this.account = account;
    this.card = card;
    this.ring = ring;
    this.name = card.name;
    this.node = store.hello.node;
    this.ringName = ring.name;
    this.viewer = account.state === 'viewer';
    /** Aborts when the session ends. Its reason is a sentence for the person. */
    this.ended = this.#end.signal;
    this.calls = new Calls({ ring, card, coordinators: store.hello.coordinators });
    this.inbox = this.viewer ? null : new Inbox(this.calls);
  }

  /** @template T @param {Promise<T>} call */
  async #watched(call) {
    try {
      return await call;
    } catch (error) {
      if (error instanceof CallFailed && ['console:session', 'session'].includes(error.code)) {
        this.end('The server has ended your session. Sign in again.');
      }
      throw error;
    }
  }

  /** The node's time in epoch seconds. */
  now() {
    return this.#store.now();
  }

  /** Calls the key store, as in `store('overview', {target})`. @param {string} operation @param {object} [body] */
  store(operation, body) {
    const token = ['records', 'factor-setup'].includes(operation) ? 'token' : 'session';
    return this.#watched(this.#store.call(operation, { [token]: this.#token, ...body }));
  }

  /** Changes the account, signed with the current key. @param {string} operation @param {Parameters<typeof signedCall>[4]} fields */
  async change(operation, fields) {
    this.account = await this.#watched(signedCall(this.#store, this.card, this.#token, operation, fields)).catch((cause) => {
      if (!isUnanswered(cause)) throw cause;
      throw new Error(`No answer came, so the change may have been made. Send it again to be sure. ${cause.message}`, { cause });
    });
  }

  /** Has the web server render something. @param {string} path such as /api/review @param {object} body */
  post(path, body) {
    const headers = { 'Content-Type': 'application/json', 'Countersign-Session': this.#token };
    return this.#watched(fetchJson(path, { method: 'POST', headers, body: JSON.stringify(body) }));
  }

  /** Reads the account and newer records, which also keeps the session alive. */
  async refresh() {
    const account = await this.store('account');
    let next = this.ring.sequence + 1;
    const { records } = await this.store('records', { from: next });
    // Another call may have taken some of them meanwhile.
    for (const text of records) if (this.ring.sequence < next++) await this.ring.extend(text);
    this.account = account;
  }

  /** @returns {Loan} */
  loan() {
    return { ...this.card.parts(), token: this.#token, bundle: this.bundle };
  }

  /** @param {string} reason a sentence for the sign-in page @param {{signOut?: boolean}} [options] false while other tabs use the session */
  end(reason, { signOut = true } = {}) {
    if (this.ended.aborted) return;
    this.card.close();
    this.#end.abort(reason);
    // If this call is lost, the session expires by itself.
    if (signOut) this.store('sign-out').catch(() => {});
  }
}
