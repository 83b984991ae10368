// What a change of the members means for the cluster, before it is made.
import { t } from '../parts/words.js';

const quorumOf = (voters) => Math.floor(voters / 2) + 1;

const ofUnknown = (n) => n > 0 && t('assumesWorst', { n });

/** Sentences about adding a member: netcd gives it a vote when it has caught up, etcd at once. */
export function ofAdding({ voters, reachable, unknown, isNetcd }) {
  const quorum = quorumOf(voters + 1);
  return [
    t('afterChange', { n: voters + 1, quorum, lose: Math.max(0, reachable + 1 - quorum) }),
    (voters + 1) % 2 === 0 && t('evenVoters', { n: voters + 1 }),
    t(isNetcd ? 'learnerFirst' : 'votesAtOnce'),
    !isNetcd && reachable < quorum && t('blocksUntilStarted'),
    ofUnknown(unknown),
  ].filter(Boolean);
}

/** Sentences about other peer URLs: until the member is started there, it is lost. */
export function ofMoving({ voters, quorum, reachable, unknown }, member) {
  const isCounted = member.role !== 'learner' && member.isReachable;
  return [
    t('moveMeans'),
    voters > 1 && isCounted && (reachable - 1 < quorum ? t('blocksUntilStarted') : t('meanwhile', { n: reachable - 1 - quorum })),
    ofUnknown(unknown),
  ].filter(Boolean);
}

/** Sentences about removing one. */
export function ofRemoving(cluster, member) {
  const isVoter = member.role !== 'learner';
  const voters = cluster.voters - (isVoter ? 1 : 0);
  const reachable = cluster.reachable - (isVoter && member.isReachable ? 1 : 0);
  return [
    voters === 0 ? t('lastMember') : t('afterChange', { n: voters, quorum: quorumOf(voters), lose: Math.max(0, reachable - quorumOf(voters)) }),
    voters > 0 && reachable < quorumOf(voters) && t('wouldLoseQuorum'),
    ofUnknown(cluster.unknown),
    voters > 0 && member.isLeader && t('removesLeader'),
    voters > 0 && member.id === cluster.selfId && t('removesSelf'),
    t('removedForEver'),
  ].filter(Boolean);
}
