// Logs in, once the cluster has accepted the password.
import { checkPassword, isOn } from '../api/auth.js';
import { isAuthEnabled } from '../api/v3/auth.js';
import { authenticate } from '../api/v3/gateway.js';
import { ask, field, hint, notify, t, textInput, textOf } from '../parts/ui.js';
import { passwordField } from '../users/user-forms.js';

/**
 * @param {string} api the one in view, whose users count if both have some
 * @param {(name: string, password: string) => unknown} onaccepted returns what the dialog's `act` does
 */
export function showLogin(api, onaccepted) {
  ask({
    title: t('logIn'),
    action: t('logIn'),
    isLogin: true,
    body: [
      field(t('name'), textInput('name', { required: true, autocomplete: 'username' })),
      passwordField('password', t('password'), { required: true, autocomplete: 'current-password' }),
      hint(t('loginHint')),
    ],
    act: async (data) => {
      const [name, password] = [textOf(data, 'name'), textOf(data, 'password')];
      const [isV2On, isV3On] = await Promise.all([isOn().catch(() => false), isAuthEnabled()]);
      if (!isV2On || (api !== 'v2' && isV3On)) {
        await authenticate(name, password);
      } else if (!await checkPassword(name, password)) {
        notify(t('loginUnchecked', { user: name }));
      }
      return onaccepted(name, password);
    },
  });
}
