// The views of the v3 API, in the order of their tabs.
import { membersView } from '../members/members-view.js';
import { v3KeysView } from './keys/keys-view.js';
import { leasesView } from './leases-view.js';
import { v3LiveView } from './live-view.js';
import { storageView } from './storage/storage-view.js';
import { v3UsersView } from './users/users-view.js';

export const v3Views = {
  keys: v3KeysView, live: v3LiveView, leases: leasesView, storage: storageView, members: membersView, users: v3UsersView,
};
