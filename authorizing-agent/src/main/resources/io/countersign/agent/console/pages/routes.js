// The pages of a signed-in person, in the order of the navigation.
import { activityPage, expiriesPage } from './activity.js';
import { authoritiesPage } from './authorities.js';
import { certificatesPage } from './certificates.js';
import { issuePage } from './certifying.js';
import { delegationsPage } from './delegations.js';
import { evidencePage } from './evidence.js';
import { historyPage } from './history.js';
import { inboxPage } from './inbox.js';
import { peoplePage } from './people.js';
import { protectionsPage } from './protections.js';
import { requestPage } from './request.js';
import { requestsPage } from './requests.js';
import { ringPage } from './ring.js';
import { signPage } from './sign.js';
import { signaturePage } from './signature.js';
import { timelinePage } from './timeline.js';

/** @typedef {import('../ui/router.js').Visit<import('../core/session.js').Session>} Visit */

/** @type {import('../ui/router.js').Route<import('../core/session.js').Session>[]} */
export const routes = [
  { path: 'inbox', title: 'Inbox', icon: 'inbox', approvers: true, render: inboxPage },
  { path: 'request', title: 'Request', parent: 'inbox', approvers: true, render: requestPage },
  { path: 'sign', title: 'Sign a file', icon: 'pen', approvers: true, render: signPage },
  { path: 'signature', title: 'Signature', parent: 'sign', approvers: true, render: signaturePage },
  { path: 'delegations', title: 'Delegations', icon: 'people', approvers: true, render: delegationsPage },
  { path: 'ring', title: 'Ring', icon: 'ring', tab: 'Devices', render: ringPage },
  { path: 'people', title: 'People', parent: 'ring', tab: 'People', render: peoplePage },
  { path: 'protections', title: 'Protections', parent: 'ring', tab: 'Protections', render: protectionsPage },
  { path: 'expiries', title: 'Expiries', parent: 'ring', tab: 'Expiries', render: expiriesPage },
  { path: 'history', title: 'History', parent: 'ring', tab: 'History', render: historyPage },
  { path: 'requests', title: 'Requests', icon: 'list', tab: 'Search', render: requestsPage },
  { path: 'timeline', title: 'Timeline', parent: 'requests', render: timelinePage },
  { path: 'activity', title: 'Activity', parent: 'requests', tab: 'Activity', render: activityPage },
  { path: 'evidence', title: 'Evidence', parent: 'requests', tab: 'Evidence', render: evidencePage },
  { path: 'certificates', title: 'Certificates', icon: 'certificate', tab: 'Search', render: certificatesPage },
  { path: 'authorities', title: 'Authorities', parent: 'certificates', tab: 'Authorities', render: authoritiesPage },
  { path: 'issue', title: 'Request a certificate', parent: 'certificates', approvers: true, render: issuePage },
  { path: 'ca-request', title: 'Your request', parent: 'certificates', approvers: true, render: signaturePage },
];
