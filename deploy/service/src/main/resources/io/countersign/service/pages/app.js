// Starts the operators' pages: the sign-in, and then the pages that the operator's roles allow.
import { lockWhenIdle, showFrame } from './console/ui/frame.js';
import { openSession } from './api.js';
import { keysPage } from './keys.js';
import { accountPage, auditPage, policyPage, usagePage } from './records.js';
import { showSignIn } from './sign-in.js';
import { statePage } from './state.js';

const IDLE_MINUTES = 15;

const ROUTES = [
  { path: 'state', title: 'Service', icon: 'ring', render: statePage },
  { path: 'keys', title: 'Keys', icon: 'shield', render: keysPage },
  { path: 'policy', title: 'Policy', icon: 'list', render: policyPage },
  { path: 'usage', title: 'Usage', icon: 'chart', render: usagePage },
  { path: 'audit', title: 'Audit log', icon: 'history', render: auditPage },
];

let signedIn = false;

/** @param {string} token */
async function enter(token) {
  const session = await openSession(token);
  signedIn = true;
  session.ended.addEventListener('abort', () => start(session.ended.reason));
  lockWhenIdle(session, IDLE_MINUTES);
  const allowed = ROUTES.filter((route) => session.may(route.path));
  showFrame(session.node, [...allowed, { path: 'account', title: 'Account', render: accountPage }], session);
}

const invitation = () => /^#\/invitation\/([\w-]+)$/.exec(location.hash)?.[1] ?? '';

/** @param {string} [message] */
function start(message) {
  signedIn = false;
  const shown = invitation();
  if (shown) history.replaceState(null, '', '/');
  showSignIn(shown, enter, message);
}

addEventListener('hashchange', () => !signedIn && invitation() && start());
start();
