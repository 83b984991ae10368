// The views of the v3 API, in the order of their tabs.
import { changesView } from '../live/changes-view.js';
import { membersView } from '../members/members-view.js';
import { navigate } from './address.js';
import { v3KeysView } from './keys/keys-view.js';
import { leasesView } from './leases-view.js';
import { storageView } from './storage/storage-view.js';
import { v3UsersView } from './users/users-view.js';

/** A deleted key opens as it was just before. @param {import('../parts/ui.js').Page} page */
const v3LiveView = (page) => changesView(page.v3.log, () => page.v3.connect(),
  ({ key, action, revision }) => navigate('keys', { key, revision: action === 'delete' ? revision - 1 : 0 }));

export const v3Views = {
  keys: v3KeysView, live: v3LiveView, leases: leasesView, storage: storageView, members: membersView, users: v3UsersView,
};
