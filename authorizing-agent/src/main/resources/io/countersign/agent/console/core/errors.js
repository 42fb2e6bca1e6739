// The failures that pages tell apart.
import { ChannelError } from './channel.js';

/** Signed data failed a check in this page. The data is wrong, not the user: nothing may be signed. */
export class CheckFailed extends Error {
  /**
   * @param {string} check a code of the manual, such as `request:digest`
   * @param {string} detail
   */
  constructor(check, detail) {
    super(detail);
    this.check = check;
  }
}

/** Authentic data, but the act is not allowed: the request has expired, or is the person's own. */
export class NotAllowed extends CheckFailed {}

/** The coordinator refused a call, or none answered (status 0). */
export class CallFailed extends Error {
  /**
   * @param {number} status
   * @param {string} code
   * @param {string} detail
   */
  constructor(status, code, detail) {
    super(detail);
    this.status = status;
    this.code = code;
  }
}

/** @type {(holds: unknown, code: string, detail: string) => asserts holds} */
export const check = (holds, code, detail) => {
  if (!holds) throw new CheckFailed(code, detail);
};

/** @type {(holds: unknown, code: string, detail: string) => asserts holds} */
export const allow = (holds, code, detail) => {
  if (!holds) throw new NotAllowed(code, detail);
};

/** Runs a reader of untrusted bytes, and gives nothing if they are malformed. @template T @param {() => T | Promise<T>} read */
export async function ifWellFormed(read) {
  try {
    return await read();
  } catch (error) {
    if (error instanceof CheckFailed) return undefined;
    throw error;
  }
}

/** Returns true if a call got no answer, so that it may have taken effect. @param {unknown} error */
export const isUnanswered = (error) => error instanceof ChannelError || (error instanceof CallFailed && (error.status === 0 || error.code === 'timeout'));

/** Returns true if the coordinator has no such item for this person. @param {unknown} error */
export const isUnknown = (error) => error instanceof CallFailed && error.status === 404;

/** Returns true if a request is outside the person's delegation. @param {unknown} error */
export const isNotDelegated = (error) => error instanceof NotAllowed || (error instanceof CallFailed && error.message.startsWith('delegation:none'));
