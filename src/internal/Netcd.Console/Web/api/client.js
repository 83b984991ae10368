// Requests to the member, and what can become of them. Nothing here is repeated by itself.
import { t } from '../parts/words.js';
import { explainRefusal } from './refusals.js';

/** The API stands beside the console, also where a proxy has put a path before both. */
const root = new URL('..', document.baseURI);

/** Longer than a member takes to give up a write. */
const patienceMs = 20_000;

/** A browser's clock may be further off than this: then the member's counts. */
const clockDriftMs = 2000;

let login = null;
let isReadOnly = false;
let aheadMs = 0;

/** The time of the member: by its clock keys expire, whatever this device thinks. */
export const now = () => Date.now() + aheadMs;

/** In read-only mode no request that changes something leaves the page. */
export function allowWriting(isAllowed) {
  isReadOnly = !isAllowed;
}

/** The user in whose name the page asks; null for a guest. */
export const user = () => login?.name ?? null;

/** From here on requests are in this user's name. The password stays in this variable. */
export function logIn(name, password) {
  login = { name, password, header: basicHeader(name, password) };
}

export const basicHeader = (name, password) => `Basic ${btoa(String.fromCharCode(...new TextEncoder().encode(`${name}:${password}`)))}`;

/** Returns the name and password, with which v3 gets its tokens; null for a guest. */
export const currentLogin = () => login;

export function logOut() {
  login = null;
}

/** The member has answered, and not with what was asked for. */
export class Refusal extends Error {
  constructor(status, { errorCode, message, cause, index, firstIndex } = {}) {
    super(message || `HTTP ${status}`);
    Object.assign(this, { status, code: errorCode ?? 0, detail: cause ?? '', index: index ?? 0, firstIndex });
  }

  get isLogin() {
    return this.status === 401;
  }
}

/** No answer: the member is down, out of reach, or too slow. */
export class NoAnswer extends Error {
  constructor(isSlow) {
    super(isSlow ? 'no answer in time' : 'not reachable');
    this.isSlow = isSlow;
  }
}

/** What a reader should know about a failure, and do. */
export function explain(failure) {
  if (failure instanceof NoAnswer) {
    return t(failure.isSlow ? 'failSlow' : 'failUnreachable');
  }
  if (!(failure instanceof Refusal)) {
    return failure.message;
  }
  if (failure.isLogin) {
    return user() ? t('failForbidden', { user: user() }) : t('failGuest');
  }
  if (failure.message === '404 page not found') {
    return t('failV2Off');
  }
  if (failure.detail.startsWith('etcdserver: not capable')) {
    return failure.detail; // It has the code of a timeout, but nothing was proposed.
  }
  const known = { 100: 'failNotFound', 101: 'failChanged', 102: 'failIsDirectory', 104: 'failNotDirectory', 105: 'failExists', 108: 'failNotEmpty', 300: 'failNoQuorum' }[failure.code];
  return known ? t(known, { key: failure.detail }) : explainRefusal([failure.message, failure.detail].filter(Boolean).join(': '));
}

/** The response of a successful request, its body unread. */
export async function open(method, path, {
  form, json, body, signal, waitsForEver = false, isWrite = method !== 'GET', authorization = login?.header, moreHeaders,
} = {}) {
  if (isReadOnly && isWrite) {
    throw new Error(t('isReadOnly'));
  }
  const deadline = new AbortController();
  const timer = waitsForEver ? 0 : setTimeout(() => deadline.abort(), patienceMs);
  const headers = { ...(authorization && { Authorization: authorization }), ...((json || body) && { 'Content-Type': 'application/json' }), ...moreHeaders };
  let response;
  try {
    response = await fetch(new URL(path, root), {
      method,
      headers,
      body: body ?? (json ? JSON.stringify(json) : form && new URLSearchParams(form)),
      signal: signal ? AbortSignal.any([signal, deadline.signal]) : deadline.signal,
      cache: 'no-store',
      redirect: 'error',
    });
  } catch (failure) {
    if (signal?.aborted) {
      throw failure;
    }
    throw new NoAnswer(deadline.signal.aborted);
  } finally {
    clearTimeout(timer);
  }
  setClock(Date.parse(response.headers.get('Date')) + 500); // It tells whole seconds.
  if (!response.ok) {
    const error = await errorOf(response);
    throw response.status >= 502 && error.message?.startsWith('proxy: ') ? new NoAnswer(false) : new Refusal(response.status, error);
  }
  return response;
}

/** The JSON of an answer, null if there is none; with the index of the store. */
export async function request(method, path, options) {
  const response = await open(method, path, options);
  const text = await response.text();
  return { body: text ? JSON.parse(text) : null, index: Number(response.headers.get('X-Etcd-Index')) };
}

function setClock(time) {
  if (Number.isFinite(time)) {
    const ahead = time - Date.now();
    aheadMs = Math.abs(ahead) > clockDriftMs ? ahead : 0;
  }
}

async function errorOf(response) {
  const text = await response.text();
  try {
    const body = JSON.parse(text);
    return body.error?.message ? body.error : body; // A v3 stream nests its error.
  } catch {
    return { message: text.trim() };
  }
}
