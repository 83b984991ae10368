// All texts of the page, in the language of the reader.
import { readable } from './element.js';
import en from '../words/en.js';
import zh from '../words/zh.js';
import { preference, prefer } from './preferences.js';

const languages = { en, zh };

export const languageNames = { en: 'English', zh: '简体中文' };

let language = pick();

export const currentLanguage = () => language;

export function speak(name) {
  language = name;
  prefer('language', name);
  document.documentElement.lang = name === 'zh' ? 'zh-Hans' : name;
}

/** A text by its name. `{x}` in it is taken from the values; of two forms the first is for one, by the value `n`. */
export function t(name, values = {}) {
  const found = languages[language][name] ?? en[name] ?? name;
  const text = Array.isArray(found) ? found[values.n === 1 ? 0 : 1] : found;
  return text.replace(/\{(\w+)\}/g, (_, key) => {
    const value = values[key];
    return typeof value === 'number' ? number(value) : readable(`${value ?? ''}`);
  });
}

export const number = (value, digits = 0) =>
  new Intl.NumberFormat(locale(), { maximumFractionDigits: digits }).format(value);

/** In the reader's zone. */
export const time = (date) => new Intl.DateTimeFormat(locale(), { timeStyle: 'medium' }).format(date);

export const shortTime = (date) => new Intl.DateTimeFormat(locale(), { timeStyle: 'short' }).format(date);

export const dateAndTime = (date) =>
  new Intl.DateTimeFormat(locale(), { dateStyle: 'medium', timeStyle: 'medium' }).format(date);

export function bytes(count) {
  const units = ['B', 'kB', 'MB', 'GB', 'TB'];
  let value = count;
  let unit = 0;
  while (value >= 1000 && unit < units.length - 1) {
    value /= 1000;
    unit++;
  }
  return `${number(value, value < 10 && unit > 0 ? 1 : 0)} ${units[unit]}`;
}

/** Such as 1 h 02 min, or 9 s. */
export function duration(seconds) {
  const whole = Math.max(0, Math.round(seconds));
  const [days, hours, minutes] = [Math.floor(whole / 86400), Math.floor(whole / 3600) % 24, Math.floor(whole / 60) % 60];
  if (days > 0) {
    return t('daysHours', { days, hours });
  }
  if (hours > 0) {
    return t('hoursMinutes', { hours, minutes });
  }
  return minutes > 0 ? t('minutesSeconds', { minutes, seconds: whole % 60 }) : t('seconds', { seconds: whole });
}

const locale = () => (language === 'zh' ? 'zh-Hans' : navigator.language.startsWith('en') ? navigator.language : 'en');

function pick() {
  const wanted = preference('language') ?? navigator.languages.find((name) => /^(en|zh)/.test(name)) ?? 'en';
  const found = wanted.startsWith('zh') ? 'zh' : 'en';
  document.documentElement.lang = found === 'zh' ? 'zh-Hans' : found;
  return found;
}
