// Takes the codes of checks, such as `approval:chain: `, out of what nodes say. People's text can look like a code, so it is never changed.

/** @import {Ring} from './ring.js' */

const CODE = /(?<=^|[ (])[a-z][a-z0-9-]*(:[a-z][a-z0-9-]*)+: /g;
/** Where a node's sentence first quotes somebody: a refusal, a veto, or the reason for a pause. */
const QUOTATION = / declined \(| vetoed it: |"|$/;
/** A machine's own checks. Its card can also refuse by hand, with any text. */
const MACHINE_CODE = /^(agent|approval|ask|content|mandate|message|oidc|request|ring-record):[a-z0-9:-]+: /;

/** Removes the codes from a node's sentence, up to its first quotation. @param {string} text */
export function withoutCodes(text) {
  const quotation = text.search(QUOTATION);
  return text.slice(0, quotation).replace(CODE, '') + text.slice(quotation);
}

/** Removes one known code from the start of its explanation. @param {string} code @param {string} text */
export const afterCode = (code, text) => (text.startsWith(`${code}: `) ? text.slice(code.length + 2) : text);

/** Returns a person's reason whole, and a machine's without its code. @param {Ring} ring @param {string} agent @param {string} reason */
export const refusalText = (ring, agent, reason) => (ring.kind(agent) === 'person' ? reason : reason.replace(MACHINE_CODE, ''));

/** Returns the reason why a request has ended or waits, which may quote refusals. @param {Ring} ring @param {string} reason */
export const reasonText = (ring, reason) =>
  withoutCodes(reason).replace(/(?<=[:,] )([a-z0-9-]+) declined \(([a-z0-9:-]+: )/g, (_, agent, start) => `${agent} declined (${refusalText(ring, agent, start)}`);
