// Says above every view what is wrong, and what still works.
import { NoAnswer, user } from '../api/client.js';
import { formatId } from '../api/v3/leases.js';
import { whenReleased } from '../parts/press.js';
import { explain, h, t } from '../parts/ui.js';
import { update } from '../parts/update.js';

/** @import { Alarm } from '../api/v3/maintenance.js' */
/** @import { Status } from './status.js' */

export class Banners {
  element = h('div', { role: 'alert' });
  /** @type {any} */
  #feedState;

  /** @param {Status} status @param {Element} below what they would move from under the pointer */
  constructor(status, below) {
    this.status = status;
    this.below = below;
  }

  /** @param {unknown} feedState `waiting` while changes do not arrive, or the error that refuses them */
  draw(feedState) {
    this.#feedState = feedState;
    whenReleased(this.below, () => update(this.element, [
      this.#describe(),
      ...(this.status.alarms ?? []).map((alarm) => h('a', { href: '#/v3/storage' }, describeAlarm(this.status, alarm))),
    ].filter(Boolean).map((content) => h('div', { class: 'banner' }, content))));
  }

  #describe() {
    const { cluster, problem, isSlow } = this.status;
    if (problem) {
      return problem instanceof NoAnswer ? t(problem.isSlow ? 'bannerSlow' : 'bannerUnreachable') : explain(problem);
    }
    const { leader, reachable, unknown, quorum } = cluster ?? {};
    const name = Object.entries({
      bannerNoQuorum: leader === '' && reachable + unknown < quorum,
      bannerNoLeader: leader === '',
      bannerSlow: isSlow || cluster?.isSlow,
      [user() ? 'bannerSome' : 'bannerLogin']: this.#feedState?.isLogin,
      bannerDamaged: cluster?.isDamaged,
      bannerRepaired: cluster?.wasRepaired,
      bannerLearner: cluster?.isLearner,
      bannerNoChanges: this.#feedState === 'waiting',
    }).find(([, holds]) => holds)?.[0];
    return name && t(name, { n: quorum, reachable, user: user() });
  }
}

/** @param {Status} status @param {Alarm} alarm */
export function describeAlarm({ cluster }, { alarm, memberID }) {
  const id = memberID && formatId(memberID);
  const member = cluster?.members.find((/** @type {{ id: string }} */ one) => one.id === id)?.name || id;
  return t(member ? 'alarmRaised' : 'alarmOfCluster', { alarm, member });
}
