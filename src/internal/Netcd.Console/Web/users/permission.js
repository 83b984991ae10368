// What a role allows, by the rules of the v2 API.

/**
 * The role and the pattern by which somebody may read or write a key; null if there is none.
 * @param roles with their permissions, in order
 * @param question.kind 'read' or 'write'
 * @param question.isRecursive for a whole directory: then only patterns with * count
 */
export function permits(roles, { kind, key, isRecursive }) {
  for (const { role, permissions } of roles) {
    const patterns = role === 'root' ? ['*'] : permissions?.kv?.[kind] ?? [];
    const pattern = patterns.find((text) => fits(text, key, isRecursive));
    if (pattern !== undefined) {
      return { role, pattern };
    }
  }
  return null;
}

const fits = (pattern, key, isRecursive) =>
  pattern.endsWith('*') ? key.startsWith(pattern.slice(0, -1)) : pattern !== '' && !isRecursive && key === pattern;
