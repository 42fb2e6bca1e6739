// The console's entry point: enrolment or sign-in, then the pages of pages/routes.js.
import { pause } from './core/calls.js';
import { Session } from './core/session.js';
import { Store } from './core/store.js';
import { accountPage } from './pages/account.js';
import { enrol, showsConsentPhrase } from './pages/enrol.js';
import { pauseControls } from './pages/pause.js';
import { routes } from './pages/routes.js';
import { wordList } from './pages/key-parts.js';
import { signIn } from './pages/sign-in.js';
import { h } from './ui/dom.js';
import { showFrame, showGate } from './ui/frame.js';
import { keepPage, releasePage } from './ui/leaving.js';
import { button, errorNotice } from './ui/parts.js';
import { borrow, share } from './ui/tabs.js';

const IDLE_MINUTES = 15;
const INVITATION = '#/enrol/';

/** @type {Session | null} */
let current = null;
let loading = true;

/**
 * Resolves after a pause, having read the account again. An outage is left to the next round.
 * @param {Session} session @param {number} seconds
 */
async function refreshAfter(session, seconds) {
  await pause(seconds * 1000, session.ended);
  if (!session.ended.aborted) await session.refresh().catch(() => {});
}

/** @param {Session} session */
async function enter(session) {
  const { ended } = (current = session);
  ended.addEventListener('abort', () => {
    current = null;
    // The page is cleared at once, even if the server does not answer.
    showGate({ site: session.ringName, title: 'Signed out' });
    start(ended.reason);
  });
  share(session, IDLE_MINUTES);
  if (ended.aborted) return;
  if (session.account.state === 'waiting') {
    showGate({ site: session.ringName, title: "Waiting for the ring's record", below: 'This page continues by itself.' },
      h('p', {}, "Your keys are registered. Your approvals count once the ring's administrators have added you to its record. They may ask you for these words:"),
      await wordList(session.card),
      button('Sign out', () => session.end('You have signed out.')));
    while (!ended.aborted && session.account.state === 'waiting') await refreshAfter(session, 3);
    if (ended.aborted) return;
  }
  const permitted = routes.filter((route) => !(route.approvers && session.viewer));
  showFrame(session.ringName, [...permitted, { path: 'account', title: 'Account', render: accountPage }], session, session.viewer ? {} : pauseControls(session));
  while (!ended.aborted) {
    if (session.viewer || session.ring.lists(session.card)) await refreshAfter(session, 30);
    else session.end("The ring's record has revoked or replaced your keys. If you made a new key pair, sign in again. Otherwise ask the operator.");
  }
}

/**
 * Enters the session of another tab, if one offers it. Otherwise the sign-in page stays.
 * @param {Store} store
 */
async function joinOpenTab(store) {
  const loan = await borrow();
  if (!loan || current) return;
  showGate({ site: store.hello.ringName, title: 'Opening your session' });
  const session = await Session.join(store, loan).catch(() => null);
  if (session) await enter(session);
  else signIn(store, (own) => void enter(own));
}

/**
 * @param {string} [message] for the sign-in page
 * @param {string} [link] an invitation's part of the address
 */
async function start(message, link = location.hash) {
  const invited = link.startsWith(INVITATION);
  // Only a link that loads the page joins another tab, so a tab that has locked itself stays locked.
  const linked = loading && link.startsWith('#/');
  loading = false;
  const advice = releasePage();
  // Takes the invitation's secret out of the address bar.
  if (location.hash.startsWith(INVITATION)) history.replaceState(null, '', location.pathname);
  try {
    const store = await Store.connect();
    const [secret, pin = ''] = link.slice(INVITATION.length).split('/');
    if (invited) await enrol(store, secret, pin, () => start());
    else signIn(store, (session) => void enter(session), message ?? advice);
    if (!invited && linked) void joinOpenTab(store);
  } catch (error) {
    showGate({ title: invited ? 'This invitation cannot be used' : 'The console is not available' }, errorNotice(error),
      button('Try again', () => start(message, link)), invited && button('Go to sign-in', () => start(), 'quiet'));
  }
}

if (window.isSecureContext && 'any' in AbortSignal) {
  addEventListener('hashchange', () => {
    if (!location.hash.startsWith(INVITATION)) return;
    // Following the link a second time must not replace the consent phrase.
    if (showsConsentPhrase()) keepPage();
    else if (current) current.end('');
    else start();
  });
  // A page that the browser kept for its Back button may hold a half-finished form.
  addEventListener('pageshow', (event) => event.persisted && location.reload());
  start();
} else {
  showGate({ title: 'This browser cannot open the console' },
    h('p', {}, 'Use a current version of Chrome, Edge, Firefox or Safari, and an address that starts with https://.'));
}
