// Puts the refusals that both APIs have into the user's language.
import { t } from '../parts/words.js';

/** Each name has a text `refusal_NAME`. */
const refusals = Object.entries({
  keepsRoot: /invalid auth management|Cannot (delete|modify) root/i,
  userExists: /user name already exists|User .* already exists/,
  roleExists: /role name already exists|Role .* already exists/,
  noUser: /user name not found|User .* does not exist/,
  noRole: /role name not found|Role .* does not exist/,
  urlsTaken: /peer ?URLs? (already )?exists/i,
  noMember: /member not found|ID not found|No such member/,
  learners: /too many learner/,
  quorum: /unhealthy cluster|not enough started members|could cost the quorum/,
  notLeader: /not leader$/,
  noTransfer: /leader transfer took too long/,
  noBackup: /has no --backup-url/,
});

/** @param {string} message the server's, which may advise what only a script can do */
export function explainRefusal(message) {
  const known = refusals.find(([, pattern]) => pattern.test(message))?.[0];
  return known ? t(`refusal_${known}`) : t('refusal_other', { text: message.replace(/; \?force=true.*|^etcdserver: /g, '') });
}
