// Shows other people's decisions on a request: its progress as the coordinator reports it, refusals and comments.
import { reasonText, refusalText } from '../core/codes.js';
import { roleOf } from '../core/delegation.js';
import { LAST_SECOND } from '../core/request.js';
import { isOwn, serves } from '../core/rights.js';
import { fill, h, safeText, time } from '../ui/dom.js';
import { facts } from '../ui/parts.js';
import { commentsCard, refusalNotice } from './context.js';
import { sentence } from './document.js';
import { staleNotice } from './live.js';
import { approvals, distinct, isOver, refusalsOf, stateBadge } from './progress.js';

/** @import {Opened} from '../core/inbox.js' */
/** @import {RequestView} from '../core/request.js' */
/** @import {Ring} from '../core/ring.js' */

/** @type {(ring: Ring, name: string) => string} */
export const member = (ring, name) => `${name} (${roleOf(ring, name) ? 'role' : ring.kind(name)})`;

/** @param {import('./decision.js').Part[]} parts @param {(view: RequestView) => void} onView called after each `show` */
export async function liveStanding(parts, onView) {
  const { ring, principal } = parts[0].inbox;
  const [stale, refusals, comments] = [h('div'), h('div'), h('div')];
  const timing = h('span');
  const claims = h('section', { class: 'card claim stack' });
  const views = parts.map(({ opened }) => opened.view);
  const said = await Promise.all(parts.map(({ inbox, opened }) => inbox.comments(opened)));
  const fail = (/** @type {unknown} */ error) => fill(stale, staleNotice(error));

  function draw() {
    fill(timing, timingOf(views));
    fill(refusals, refusalNotice(ring, views, principal));
    fill(comments, commentsCard(distinct(said.flat())));
    fill(claims, h('h2', {}, 'The coordinator’s claim'), parts.map(({ opened }, at) =>
      h('div', { class: 'stack' }, parts.length > 1 && h('h3', {}, `Key ${opened.request.key}`), standing(ring, opened, views[at]))));
  }

  /** @param {number} at */
  async function updateComments(at) {
    const { inbox, opened } = parts[at];
    const asked = await inbox.describe(opened.id);
    // The coordinator keeps no approvals of a request that has ended.
    if (!isOver(asked.view)) said[at] = await inbox.comments(asked);
    draw();
  }

  /** @param {RequestView} view */
  function show(view) {
    const at = views.findIndex(({ id }) => id === view.id);
    fill(stale);
    if (JSON.stringify(view) !== JSON.stringify(views[at])) {
      if (views[at].people.approved.join() !== view.people.approved.join()) updateComments(at).catch(fail);
      views[at] = view;
      draw();
    }
    onView(view);
  }

  draw();
  return { notices: [stale, refusals], timing, comments, claims, show, fail };
}

/** Says when the first of the open requests expires, or else when the last one ended. @param {RequestView[]} views */
function timingOf(views) {
  const open = views.filter((view) => !isOver(view));
  const at = open.length ? Math.min(...open.map(({ notAfter }) => notAfter)) : Math.max(...views.map(({ ended }) => ended));
  return [open.length && at * 1000 > Date.now() ? 'expires ' : 'ended ', at > 0 && at <= LAST_SECOND && time(at)];
}

/**
 * The decisions are the coordinator's claim. The record says who is entitled, and who is a person.
 * @type {(ring: Ring, opened: Opened, view: RequestView) => import('../ui/dom.js').Child}
 */
function standing(ring, { request }, view) {
  const { approved } = view.people;
  const refusals = refusalsOf(view);
  const refused = refusals.map((each) => each.agent);
  const awaited = ring.agents.filter((at) => !ring.revokes(at) && serves(ring, request, at) && !isOwn(ring, request, at.name))
    .map((at) => at.name).filter((name) => !approved.includes(name) && !refused.includes(name));
  /** @param {string[]} names */
  const members = (names) => (names.length ? [...new Set(names)].filter((name) => ring.agent(name)).map((name) => h('div', {}, member(ring, name))) : 'Nobody');
  const why = reasonText(ring, view.reason || view.missing);
  return [
    h('div', { class: 'row between small' }, stateBadge(view, request.purpose === 'grant'), approvals(view)),
    why && h('p', { class: 'muted small' }, safeText(sentence(why))),
    facts([
      ['Approved', members(approved)],
      refused.length > 0 && ['Refused', [...new Set(refusals.map((each) => `${each.agent}: ${refusalText(ring, each.agent, each.reason)}`))]
        .map((text) => h('div', {}, safeText(text)))],
      !isOver(view) && ['Awaited', members(awaited)],
    ]),
    h('a', { href: `#/timeline/${view.id}` }, 'See the timeline'),
  ];
}
