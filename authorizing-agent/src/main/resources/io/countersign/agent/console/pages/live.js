// Keeps pages up to date.
import { CheckFailed } from '../core/errors.js';
import { fill, h, safeText } from '../ui/dom.js';
import { keepingFocus } from '../ui/list.js';
import { errorNotice, notice } from '../ui/parts.js';

const EVERY_MS = 5000;

/**
 * Says why a live page may be out of date.
 * @param {unknown} error
 */
export function staleNotice(error) {
  return error instanceof CheckFailed
    ? errorNotice(error)
    : notice('warn', 'This page may be out of date. It keeps trying.', safeText(error instanceof Error ? error.message : ''));
}

/**
 * Shows a part of the coordinator's overview, and asks again while the page is visible.
 * @template T
 * @param {import('./routes.js').Visit} visit
 * @param {string} path follows /v1/overview
 * @param {(answer: T) => import('../ui/dom.js').Child} render
 */
export function live({ session, signal }, path, render) {
  return polled(signal, () => session.store('overview', { target: `/v1/overview${path}` }), render);
}

/**
 * Shows an answer, and asks again while the page is visible and the answer is not final.
 * @template T
 * @param {AbortSignal} signal
 * @param {() => Promise<T>} ask
 * @param {(answer: T) => import('../ui/dom.js').Child} render
 * @param {(answer: T) => boolean} [isFinal]
 */
export async function polled(signal, ask, render, isFinal = () => false) {
  const problem = h('div');
  const body = h('div', { class: 'stack' });
  let drawn = '';
  let final = false;
  async function refresh() {
    const answer = await ask();
    const state = JSON.stringify([answer, Math.floor(Date.now() / 60_000)]);
    if (state !== drawn && (!drawn || getSelection()?.isCollapsed)) {
      keepingFocus(() => fill(body, render(answer)));
      drawn = state;
      final = isFinal(answer);
    }
    fill(problem);
  }
  async function repeat() {
    if (signal.aborted || final) return;
    if (!document.hidden) await refresh().catch((error) => fill(problem, staleNotice(error)));
    setTimeout(repeat, EVERY_MS);
  }
  await refresh();
  setTimeout(repeat, EVERY_MS);
  return h('div', { class: 'stack' }, problem, body);
}
