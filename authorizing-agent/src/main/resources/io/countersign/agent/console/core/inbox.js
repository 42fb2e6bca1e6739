// A person's inbox. Everything that a decision rests on is verified here before the card signs.
import { requireReason, signApproval, signDissent, steps, verifiedComments } from './approval.js';
import { hex, isHex, sha256 } from './bytes.js';
import { pause } from './calls.js';
import { CallFailed, CheckFailed, NotAllowed, allow, check, ifWellFormed } from './errors.js';
import { readJson, shaped } from './json.js';
import { parseJws } from './jws.js';
import { claimOf, wholeRelease } from './release.js';
import { LONGEST_REQUEST, normalizeRemark, requireDescribed, requireRemark, verifyContent, verifyEnded, verifyRequest } from './request.js';
import { entitlements, requireMayAct, requireSignable } from './rights.js';
import { unlockAnswers } from './unlock.js';

/** @import {Via} from './approval.js' */
/** @import {Bytes} from './bytes.js' */
/** @import {Calls} from './calls.js' */
/** @import {Release} from './release.js' */
/** @import {BatchEntry, Grant, RequestView, Signed} from './request.js' */
/** @import {Seen} from './seen.js' */

/**
 * @typedef {Signed & {view: RequestView, chains: Record<string, string[]>, offers: Record<string, string>}} Asked
 *   a verified request, with its state as the coordinator reports it
 * @typedef {Asked & {content: Bytes | null, batch: BatchEntry[] | null, grant: Grant | null}} Fetched
 *   `content` is null if only the digest was sent, or the request has ended
 */

/**
 * @typedef {object} Standing
 * @property {Record<string, string[]>} follows each device that lacks this approval, with those whom it would follow
 * @property {boolean} approved a valid approval of the principal counts already
 * @property {string[]} unlocks the devices that wait for an unlock answer
 * @property {NotAllowed | null} objection the reason why the principal cannot approve
 */

/** @typedef {Fetched & Standing} Opened */
/** @typedef {Release & {previous?: Release}} Rounds `previous` is the release that `after` names, if it could be verified */
/** @typedef {{words: string[], notes: string[], missing?: number, others?: string[]}} Decision */
/** @typedef {Omit<Decision, 'words'> & {view: RequestView}} Outcome */

/**
 * @typedef {object} Acting a right to decide for a principal or role
 * @property {string} principal
 * @property {Via} [via]
 * @property {string[]} [names] the delegates who sign
 * @property {number} [need] how many delegates must sign
 * @property {boolean} [plain]
 * @property {(act: string, opened: Fetched, terms: {validFor?: number, reason: string, comment?: string, seen?: Seen,
 *   offers: Record<string, string>}) => Promise<Decision>} [decide] has a node sign, in place of the card
 */

const OPEN = ['collecting', 'waiting-for-devices', 'signing'];
const ENDED = ['signed', 'completed', 'refused', 'expired'];
const MOST_TRIES = 5;

/**
 * Repeats a step until the signal aborts. It waits longer after each failure, and stops at a failed check.
 * @param {() => Promise<boolean>} step returns false to stop
 * @param {number} millis @param {(error: Error) => void} onError @param {AbortSignal} signal
 */
async function repeat(step, millis, onError, signal) {
  for (let failures = 0; !signal.aborted; await pause(Math.min(millis * 2 ** failures, 15_000), signal)) {
    try {
      if (!(await step())) return;
      failures = 0;
    } catch (e) {
      if (signal.aborted) return;
      onError(/** @type {Error} */ (e));
      if (!(e instanceof CallFailed)) return;
      failures++;
    }
  }
}

/** @param {string} text a signed request */
const idOf = async (text) => hex(await sha256(parseJws(text, 'request', LONGEST_REQUEST).payload));

/** Checks a later description of a request. @param {Asked} asked @param {RequestView} view */
function requireLater(asked, view) {
  requireDescribed(asked, view);
  // An ended request may have been verified under an earlier record.
  check(ENDED.includes(view.state) || !ENDED.includes(asked.view.state), 'request:shown', 'the coordinator calls an ended request open');
}

export class Inbox {
  #acting;
  #clock;

  /** @param {Calls} calls @param {Acting} [acting] @param {() => number} [clock] */
  constructor(calls, acting, clock = Date.now) {
    this.calls = calls;
    this.ring = calls.ring;
    this.card = calls.card;
    this.principal = acting?.principal ?? calls.card.name;
    /** How many people must decide together in the principal's name. */
    this.together = acting?.need ?? 1;
    this.#acting = acting;
    this.#clock = clock;
  }

  /** Returns the coordinator's unverified list, newest first. @returns {Promise<RequestView[]>} */
  async list() {
    return shaped('api', (await this.calls.json(this.#target(''))).requests, [Object]);
  }

  /**
   * Reports the list at once, then whenever it changes, and again after a failure has passed.
   * @param {(views: RequestView[]) => void} onList @param {(error: Error) => void} onError @param {AbortSignal} signal
   */
  watch(onList, onError, signal) {
    let tag = '';
    const step = async () => {
      const since = tag;
      tag = '';
      const answer = await this.calls.json(this.#target('', since ? `wait=25&since=${encodeURIComponent(since)}` : 'since=0'), '', signal);
      tag = answer.tag;
      if (!since || tag !== since) onList(shaped('api', answer.requests, [Object]));
      return true;
    };
    return repeat(step, 1000, onError, signal);
  }

  /**
   * Reports a request's state when it changes, until it ends.
   * @param {Asked} asked @param {(view: RequestView) => void} onView @param {(error: Error) => void} onError
   * @param {AbortSignal} signal
   */
  watchOne(asked, onView, onError, signal) {
    let last = JSON.stringify(asked.view);
    const step = async () => {
      const before = last;
      last = '';
      const { view } = await this.calls.json(this.#target(`/${asked.id}`, 'wait=2'), '', signal);
      requireLater(asked, view);
      last = JSON.stringify(view);
      if (last !== before) onView(view);
      return OPEN.includes(view.state);
    };
    return repeat(step, 500, onError, signal);
  }

  /**
   * Reports the states of several requests. It waits for the list, since a browser keeps only a few calls open.
   * @param {Asked[]} all @param {(view: RequestView) => void} onView @param {(error: Error) => void} onError
   * @param {AbortSignal} signal
   */
  watchAll(all, onView, onError, signal) {
    return this.watch((views) => {
      for (const asked of all) {
        const view = views.find(({ id }) => id === asked.id);
        if (!view) continue;
        requireLater(asked, view);
        onView(view);
      }
    }, onError, signal);
  }

  /**
   * Verifies the release that a request claims to be part of. Returns null if it claims none, or the coordinator knows of no releases.
   * @param {Asked} asked @returns {Promise<Rounds | null>}
   * @throws {CheckFailed} as `wholeRelease`
   */
  async release(asked) {
    const body = claimOf(asked.request) && await this.calls.find(this.#target(`/${asked.id}/release`));
    if (!body) return null;
    const answer = readJson('api', body);
    const release = await wholeRelease(asked, await this.#genuine(answer.parts, ENDED.includes(asked.view.state) ? verifyEnded : verifyRequest));
    const earlier = await this.#genuine(answer.previous, verifyEnded);
    for (const one of earlier.filter(({ request }) => claimOf(request)?.id === release.after)) {
      const previous = await ifWellFormed(() => wholeRelease(one, earlier));
      if (previous) return { ...release, previous };
    }
    return release;
  }

  /** Returns a listed request that the coordinator calls another part of the same release, if any. @param {string} id */
  async otherPart(id) {
    const body = await this.calls.find(this.#target(`/${id}/release`));
    if (!body) return undefined;
    const ids = await Promise.all(shaped('api', readJson('api', body).parts, [String]).map(idOf));
    // The oldest is taken, so that a later claim cannot displace it.
    return (await this.list()).findLast((view) => view.id !== id && ids.includes(view.id));
  }

  /** Verifies a request and the coordinator's description of it. @param {string} id @returns {Promise<Asked>} */
  async describe(id) {
    check(isHex(id, 32), 'request:id', "a request's id has 64 hex digits");
    const { view, request, chains = {}, offers = {} } = await this.calls.json(this.#target(`/${id}`));
    const verify = ENDED.includes(view?.state) ? verifyEnded : verifyRequest;
    const signed = await verify(this.ring, id, request).catch(async (e) => {
      if (!(e instanceof CheckFailed)) throw e;
      // A later record may have added the requester, or replaced its key.
      await this.calls.synchronize();
      return verify(this.ring, id, request);
    });
    requireDescribed(signed, view);
    return { ...signed, view, chains: shaped('api', chains, { '*': [String] }), offers: shaped('api', offers, { '*': String }) };
  }

  /** Fetches and verifies the document. @param {Asked} asked @returns {Promise<Fetched>} */
  async fetch(asked) {
    const content = asked.request.form === 'content' ? await this.calls.find(this.#target(`/${asked.id}/content`)) : null;
    return { ...asked, content, batch: null, grant: null, ...(content && (await verifyContent(asked.request, content))) };
  }

  /** @param {Asked} asked */
  comments(asked) {
    return verifiedComments(this.ring, asked, asked.chains, this.#now());
  }

  /** Also verifies the newest records, the document and earlier approvals. @param {string} id @returns {Promise<Opened>} */
  async open(id) {
    const asked = await this.#latest(id);
    const fetched = await this.fetch(asked);
    const approved = asked.view.people.approved.includes(this.principal);
    try {
      const plan = await this.#plan(fetched);
      const follows = Object.fromEntries(plan.lacking.map((step) => [step.at.device, step.follows]));
      const unlocks = this.#acting?.plain ? [] : plan.devices.filter((device) => Object.hasOwn(asked.offers, device));
      return { ...fetched, follows, approved: plan.approved, unlocks, objection: null };
    } catch (e) {
      if (!(e instanceof NotAllowed)) throw e;
      return { ...fetched, follows: {}, approved, unlocks: [], objection: e };
    }
  }

  /**
   * Signs one approval for each device that lacks it. If only a digest was sent, the caller must first have the
   * person confirm it, for example with `isDocument`.
   * @param {Opened} opened as shown to the person
   * @param {{validFor?: number, comment?: string, seen?: Seen, onProgress?: (fraction: number) => void}} [options] `validFor` is in seconds
   * @returns {Promise<Outcome>}
   */
  async approve(opened, { validFor, comment: typed = '', seen = 'nothing', onProgress } = {}) {
    const comment = normalizeRemark(typed) || undefined;
    requireRemark('approval', comment);
    allow(validFor === undefined || validFor >= 60, 'approval:expired', 'An approval must be valid for at least a minute.');
    for (let tries = 1; ; tries++) {
      // The id is the hash of the request, so only its state can differ from what was shown.
      const fresh = { ...opened, ...(await this.#latest(opened.id)) };
      const decision = await this.#approvals(fresh, { validFor, comment, seen }, onProgress);
      try {
        return await this.#submit(fresh, 'approval', decision);
      } catch (e) {
        if (tries === MOST_TRIES || !(e instanceof CallFailed) || !e.message.startsWith('approval:chain')) throw e;
      }
    }
  }

  /** The person cannot take a refusal back. @param {Fetched} opened @param {string} reason */
  refuse(opened, reason) {
    return this.#dissent(opened, 'refuse', reason.trim());
  }

  /** @param {Fetched} opened */
  withdraw(opened, reason = '') {
    return this.#dissent(opened, 'withdraw', reason.trim());
  }

  /** Returns those of the signed requests that verify. @param {string[]} texts @param {typeof verifyRequest} verify */
  async #genuine(texts, verify) {
    const found = [];
    for (const text of shaped('api', texts, [String])) {
      found.push(await ifWellFormed(async () => verify(this.ring, await idOf(text), text)));
    }
    return found.filter((one) => one !== undefined);
  }

  /** @param {string} id */
  async #latest(id) {
    await this.calls.synchronize();
    return this.describe(id);
  }

  /** @param {Fetched} fetched */
  async #plan(fetched) {
    const { ring, card } = this;
    const { request, view, chains } = fetched;
    const now = this.#now();
    allow(OPEN.includes(view.state), 'request:ended', 'the request takes no more approvals');
    allow(ring.lists(card), 'card', `this is not the key of ${card.name} in the ring's record: sign in again`);
    requireSignable(ring, fetched, now);
    const entitled = entitlements(ring, request, this.principal, now);
    if (this.#acting) requireMayAct(ring, request, { names: [card.name], ...this.#acting });
    const plan = await steps(ring, fetched, entitled, chains, this.#acting?.names ?? [card.name], now);
    return { ...plan, now, devices: entitled.map((at) => at.device) };
  }

  /**
   * @param {Fetched} fetched @param {{validFor?: number, comment?: string, seen: Seen}} terms
   * @param {(fraction: number) => void} [onProgress]
   * @returns {Promise<Decision>}
   */
  async #approvals(fetched, terms, onProgress) {
    const { ring, card } = this;
    const { id, request, offers } = fetched;
    const { lacking, devices, now } = await this.#plan(fetched);
    const acting = this.#acting;
    if (acting?.decide) return acting.decide('approve', fetched, { ...terms, reason: '', offers });
    const approvals = await Promise.all(lacking.map((step) => signApproval(ring, card, fetched, step, { ...terms, now, via: acting?.via })));
    if (acting?.plain) {
      const notes = Object.keys(offers).length ? ['A plain delegation cannot unlock a share, so others must. Your approval counts.'] : [];
      return { words: approvals, notes };
    }
    const { words, notes } = await unlockAnswers({ ring, card, id, request, devices, offers, onProgress });
    return { words: [...approvals, ...words], notes };
  }

  /** @param {Fetched} fetched @param {string} act @param {string} reason */
  async #dissent(fetched, act, reason) {
    requireReason(act, reason);
    const terms = { agent: this.principal, act, reason, now: this.#now(), via: this.#acting?.via };
    const decision = this.#acting?.decide
      ? await this.#acting.decide(act, fetched, { reason, offers: {} })
      : { words: [await signDissent(this.ring, this.card, fetched, terms)], notes: [] };
    return this.#submit(fetched, 'dissent', decision);
  }

  /** @param {Asked} asked @param {string} route @param {Decision} decision @returns {Promise<Outcome>} */
  async #submit(asked, route, { words, ...outcome }) {
    const { view } = words.length ? await this.calls.json(this.#target(`/${asked.id}/${route}`), words.join(' ')) : asked;
    requireDescribed(asked, view);
    return { ...outcome, view };
  }

  /** @param {string} path */
  #target(path, query = '') {
    const whole = [query, this.#acting && `for=${this.principal}`].filter(Boolean).join('&');
    return `/v1/inbox${path}${whole && `?${whole}`}`;
  }

  #now() {
    return Math.floor(this.#clock() / 1000);
  }
}
