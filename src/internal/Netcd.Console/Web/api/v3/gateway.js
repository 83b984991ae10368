// Calls the v3 API over its JSON gateway, as the user who is logged in.
import { t } from '../../parts/words.js';
import { currentLogin, open, Refusal, user } from '../client.js';
import { explainRefusal } from '../refusals.js';

/** etcd's error texts, which are more specific than its status codes. Each name has a text `v3Error_NAME`. */
const errorKinds = Object.entries({
  guest: /user name is empty/,
  denied: /permission denied/,
  token: /invalid auth token|revision of auth store is old/,
  login: /authentication failed/,
  authOff: /authentication is not enabled/,
  compacted: /required revision has been compacted/,
  future: /required revision is a future revision/,
  noSpace: /database space exceeded/,
  noLease: /requested lease not found/,
  learner: /not supported for learner/,
  timeout: /request timed out(?!, leader transfer)|no leader/,
  commonName: /^CommonName of client/,
  notServed: /^(404 page )?not found$/i,
});

/** An error response. Its message is for the user. */
export class V3Error extends Error {
  /** @param {string} text the server's message */
  constructor(text, isWrite = false) {
    const kind = errorKinds.find(([, pattern]) => pattern.test(text))?.[0] ?? 'other';
    const name = kind === 'denied' && !user() ? 'guest' : kind === 'timeout' && !isWrite ? 'readTimeout' : kind;
    super();
    this.kind = kind;
    this.describe = () => (kind === 'other' ? explainRefusal(text) : t(`v3Error_${name}`, { user: user() }));
  }

  /** A refusal is kept, so it may outlast a change of the language. */
  get message() {
    return this.describe();
  }
}

/** @param {unknown} error @param {...string} kinds */
export const isV3Error = (error, ...kinds) => error instanceof V3Error && kinds.includes(error.kind);

/** @typedef {{ isWrite?: boolean, signal?: AbortSignal, waitsForEver?: boolean, metadata?: Record<string, string> }} CallOptions */

/** @type {{ login: unknown, token: Promise<string> } | null} */
let session = null;

/** Verifies a password. @param {string} name @param {string} password @returns {Promise<string>} a token */
export const authenticate = async (name, password) =>
  (await (await post('auth/authenticate', JSON.stringify({ name, password }), '', {})).json()).token;

/** Makes a unary call. @param {string} path @param {object} request @param {CallOptions} options @returns {Promise<any>} */
export const call = (path, request = {}, options = {}) =>
  withValidToken(async () => (await post(path, JSON.stringify(request), await getToken(), options)).json());

/**
 * Replaces an expired token once, and sends again: the server has rejected the request, so nothing is applied twice.
 * @template Result @param {() => Promise<Result>} send
 */
export async function withValidToken(send) {
  try {
    return await send();
  } catch (error) {
    if (!currentLogin() || !isV3Error(error, 'token', 'guest')) {
      throw error;
    }
    dropToken();
    return send();
  }
}

/** Makes a read without credentials. @param {string} path @param {object} request */
export const callAsGuest = (path, request) => post(path, JSON.stringify(request), '', {});

/** Makes a call that read-only mode forbids. @param {string} path @param {object} request */
export const write = (path, request = {}) => call(path, request, { isWrite: true });

/** Makes the next call log in again. */
export function dropToken() {
  session = null;
}

/**
 * Sends requests on one stream, and yields its responses.
 * @param {string} path @param {object[]} requests @param {AbortSignal} signal @returns {AsyncGenerator<any>}
 */
export async function* stream(path, requests, signal, waitsForEver = false) {
  const body = requests.map((request) => JSON.stringify(request)).join('\n');
  const response = await post(path, body, await getToken(), { signal, waitsForEver });
  const reader = /** @type {ReadableStream} */ (response.body).pipeThrough(new TextDecoderStream()).getReader();
  try {
    let partial = '';
    for (let chunk = await reader.read(); !chunk.done; chunk = await reader.read()) {
      const lines = chunk.value.split('\n');
      lines[0] = partial + lines[0];
      partial = lines.pop() ?? '';
      for (const line of lines.filter(Boolean)) {
        yield parseLine(line);
      }
    }
    if (partial) {
      yield parseLine(partial); // The error that ends a stream has no line break.
    }
  } finally {
    reader.cancel().catch(() => {}); // Closes the connection, unless it has failed.
  }
}

/** @param {string} line */
function parseLine(line) {
  const { result, error } = JSON.parse(line);
  if (error) {
    throw new V3Error(error.message);
  }
  return result;
}

/** Returns the user's token, or an empty one for a guest and while authentication is off. A wrong password is tried only once. */
export async function getToken() {
  const login = currentLogin();
  if (!login) {
    return '';
  }
  if (!session || session.login !== login) {
    session = { login, token: authenticate(login.name, login.password) };
  }
  try {
    return await session.token;
  } catch (error) {
    if (isV3Error(error, 'authOff')) {
      return '';
    }
    if (!isV3Error(error, 'login')) {
      dropToken();
    }
    throw error;
  }
}

/** @param {string} path @param {string} body @param {string} authorization @param {CallOptions} options @returns {Promise<Response>} */
async function post(path, body, authorization, { isWrite = false, signal, waitsForEver, metadata = {} }) {
  const moreHeaders = Object.fromEntries(Object.entries(metadata).map(([name, value]) => [`Grpc-Metadata-${name}`, value]));
  try {
    return await open('POST', `v3/${path}`, /** @type {object} */ ({ body, authorization, isWrite, signal, waitsForEver, moreHeaders }));
  } catch (error) {
    throw error instanceof Refusal ? new V3Error(error.message, isWrite) : error;
  }
}
