// The field in which a user picks a past second, in the browser's zone.
import { now } from '../../api/client.js';
import { field, h, t, textOf } from '../../parts/ui.js';

/** @param {number | null} time in Unix ms; null to leave it empty and optional */
export function timeField(time) {
  const local = time === null ? '' : new Date(time - 60_000 * new Date(time).getTimezoneOffset()).toISOString().slice(0, 19);
  return field(
    t('pastTime'), h('input', { name: 'time', type: 'datetime-local', step: 1, required: time !== null, value: local }),
    t('pastTimeHint', { zone: Intl.DateTimeFormat().resolvedOptions().timeZone }));
}

/** Throws for a time that is not past. @param {FormData} data */
export function readTime(data) {
  const time = new Date(textOf(data, 'time'));
  if (!(time.getTime() >= 0 && time.getTime() <= now())) {
    throw new Error(t('timeNotPast'));
  }
  return time;
}
