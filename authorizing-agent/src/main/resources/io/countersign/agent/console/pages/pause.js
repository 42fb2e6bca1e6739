// Builds the web console's button that pauses signing, the dialogs to pause and resume, and the banner above every page while
// something is paused.
import { pause as sleep } from '../core/calls.js';
import { heldBy, inWords, keysOf, pausesInForce, revokersOf, submitPause, submitResume, takesPauses, targetsOf } from '../core/pause.js';
import { dateTime, fill, h, safeText } from '../ui/dom.js';
import { button, dialog, field, icon, notice } from '../ui/parts.js';
import { says } from './context.js';

/** @import {Pause} from '../core/pause.js' */
/** @import {Session} from '../core/session.js' */

const EVERY_MS = 10_000;
const ACKNOWLEDGED_MS = 20_000;
const TRUST = 'This trusts those devices. If one may be stolen, run countersign pause with --distrust DEVICE.';
const AT_THE_SITES = 'If this lasts, have each site’s operator run: sudo countersign pause --device NAME';

/** @param {Session} session @param {() => Promise<Pause[]>} refresh */
function askToPause(session, refresh) {
  const targets = targetsOf(session);
  const choice = h('select', {}, targets.map((target) => h('option', {}, inWords(target))));
  const reason = h('input', { maxlength: 256 });
  const warning = h('div');
  const warn = () => {
    const target = targets[choice.selectedIndex];
    const sealing = keysOf(session.ring, target).filter(({ purpose }) => purpose === 'unwrap');
    fill(warning, (target.scope !== 'requester' || session.ring.party(target.name)?.role === 'service') &&
      sealing.map(({ name }) => notice('warn', `Key ${name} unwraps secrets`, 'A crypto service that restarts during the pause stays sealed.')));
  };
  choice.onchange = warn;
  warn();
  return dialog({
    title: 'Pause signing',
    confirm: 'Pause now',
    danger: true,
    body: [h('p', {}, 'You can pause alone. It takes a quorum to resume.'), field('Pause', choice), field('Reason', reason, 'Requesters see it too.'), warning],
    async action() {
      try {
        const own = await submitPause(session, targets[choice.selectedIndex], reason.value);
        // Only receipts for this new pause count, because a coordinator could show an ended one again.
        for (const end = Date.now() + ACKNOWLEDGED_MS; !(await refresh()).some(({ id, stopped }) => id === own && stopped); await sleep(500)) {
          if (Date.now() > end) throw new Error('too few devices have acknowledged the pause');
        }
      } catch (cause) {
        throw new Error(`Not stopped: ${cause instanceof Error ? cause.message.replace(/\.$/, '') : cause}. ${AT_THE_SITES}`, { cause });
      }
    },
  });
}

/** @param {Session} session @param {string | null} target null for all @param {() => Promise<Pause[]>} refresh */
async function askToResume(session, target, refresh) {
  const pauses = (await refresh()).filter((one) => (!target || inWords(one) === target) && one.resumers.includes(session.name));
  if (!pauses.length) return;
  await session.calls.synchronize();
  const { items: waiting, unlisted } = await heldBy(session, pauses);
  const boxes = waiting.map(() => h('input', { type: 'checkbox' }));
  await dialog({
    title: 'Resume signing',
    confirm: 'Agree to resume',
    body: [
      pauses.map(origin),
      h('p', {}, waiting.length ? 'The pause holds back these. Each ends, unless everyone who resumes keeps it.' : 'The pause holds back no grant or request.'),
      waiting.map(({ id, description }, at) =>
        (description ? h('label', {}, boxes[at], safeText(` Keep ${description}`)) : h('p', {}, `Request ${id.slice(0, 12)} cannot be verified, and ends.`))),
      h('p', {}, `The coordinator says that ${Number(unlisted)} more are not listed. `,
        'Devices end unlisted ones that are dated over 2 minutes before the pause; the coordinator is trusted to end later ones.'),
    ],
    async action() {
      await submitResume(session, pauses, waiting.map(({ id }) => id), waiting.filter((_, at) => boxes[at].checked).map(({ id }) => id));
      await refresh();
    },
  });
}

/** @param {Pause} one */
const origin = (one) =>
  h('p', {}, !one.verified && 'Not verified under the current record, and possibly forged: ',
    safeText(`${one.person} paused ${inWords(one)}, ${dateTime(one.issued)}. `), one.reason && says({ author: one.person, text: one.reason }));

/** @param {Pause[]} pauses of one target @param {string[]} revokers @param {import('../ui/dom.js').Child} action */
function pauseNotice(pauses, revokers, action) {
  const last = pauses[pauses.length - 1];
  const { stopped, acknowledged } = pauses.find((one) => one.stopped) ?? last;
  return notice(stopped ? 'warn' : 'bad', safeText(`${stopped ? 'Stopped' : 'Paused, but not stopped yet'}: ${inWords(last)}`),
    pauses.map(origin),
    h('p', {}, `Acknowledged by ${acknowledged.join(', ') || 'no device'}. `, stopped ? TRUST : AT_THE_SITES),
    revokers.length > 0 && h('p', {}, 'Revocations go on, and are final. With a grant or machines’ approval, these requesters need no person to revoke: ',
      `${revokers.join(', ')}. An administrator stops each by pausing that requester.`),
    h('div', { class: 'row' }, safeText(`A quorum of ${last.resumers.join(', ')} resumes. Agreed so far: ${last.resumedBy.join(', ') || 'nobody'}.`), action));
}

/** Returns the frame's button and banner, which stay current until the session ends. @param {Session} session */
export function pauseControls(session) {
  const banner = h('section', { class: 'stack', 'aria-label': 'Pauses', 'aria-live': 'polite' });
  const action = button([icon('pause'), h('span', {}, 'Pause signing')], () => askToPause(session, refresh), 'quiet');
  let drawn = '';

  async function refresh() {
    const all = await pausesInForce(session);
    if (drawn === JSON.stringify(all)) return all;
    drawn = JSON.stringify(all);
    const several = new Set(all.filter(({ resumers }) => resumers.includes(session.name)).map(inWords)).size > 1;
    const everything = several && h('div', { class: 'row' }, button('Resume everything', () => askToResume(session, null, refresh)));
    fill(banner, everything, [...new Set(all.map(inWords))].map((target) => {
      const pauses = all.filter((one) => inWords(one) === target);
      const mayResume = pauses.some(({ resumers }) => resumers.includes(session.name));
      return pauseNotice(pauses, revokersOf(session.ring, pauses[0]), mayResume && button('Resume', () => askToResume(session, target, refresh)));
    }));
    return all;
  }

  async function follow() {
    while (!session.ended.aborted) {
      action.hidden = !takesPauses(session.ring) || !targetsOf(session).length;
      // The page below reports a coordinator that is down.
      if (takesPauses(session.ring) && !document.hidden) await refresh().catch(() => {});
      await sleep(EVERY_MS, session.ended);
    }
  }
  void follow();
  return { action, banner };
}
