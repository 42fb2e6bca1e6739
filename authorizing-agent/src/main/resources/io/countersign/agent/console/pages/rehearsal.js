// Lets a person answer the rehearsals that wait for their key.
import { answerRehearsal, waitingRehearsals } from '../core/rehearsal.js';
import { announce, fill, h } from '../ui/dom.js';
import { button, notice } from '../ui/parts.js';

/**
 * Returns an element that stays empty unless a rehearsal waits.
 * @param {import('../core/session.js').Session} session
 */
export function rehearsalNotice(session) {
  const element = h('div');
  async function answer() {
    for (const question of await waitingRehearsals(session)) await answerRehearsal(session, question);
    fill(element, notice('ok', 'You have answered the rehearsal'));
    announce('You have answered the rehearsal');
  }
  waitingRehearsals(session).then(
    (questions) => questions.length && fill(element, notice('info', 'A rehearsal waits for you',
      h('div', { class: 'row' }, 'Your answer shows that your key still works. It approves nothing.', button('Answer', answer)))),
    () => {}, // The inbox reports a coordinator that is down.
  );
  return element;
}
