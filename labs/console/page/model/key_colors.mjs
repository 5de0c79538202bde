// The colors of the keys in a topic's picture. A key keeps its color while it is shown, and two keys that
// are shown together never share one. If there are more keys than colors, only those that occur twice or
// that a text is about get one.

// The hues are ordered so that neighbors differ most.
const hues = [155, 70, 320, 245, 0, 200, 285, 115, 35];

/**
 * For each picture, the hues of the keys that it showed last.
 * @type {Map<string, Map<string, number>>}
 */
const pictures = new Map();

/** @type {(picture: string, keys: string[], subjects: string[]) => Map<string, number>} */
export function huesOf(picture, keys, subjects) {
  const given = pictures.get(picture) ?? new Map();
  pictures.set(picture, given);
  const shown = new Set(keys);
  const repeated = keys.filter((key, at) => keys.indexOf(key) < at);
  for (const key of new Set([...subjects, ...(shown.size > hues.length ? repeated : keys)])) {
    if (given.has(key)) continue;
    const taken = new Set(given.values());
    const free = hues.filter((hue) => !taken.has(hue));
    // A key has the same color in another topic, if that color is free.
    const elsewhere = [...pictures.values()].map((other) => other.get(key)).find((hue) => free.includes(hue ?? -1));
    const hidden = [...given.keys()].find((each) => !shown.has(each));
    if (free.length > 0) given.set(key, elsewhere ?? free[0]);
    else if (hidden !== undefined) given.set(key, given.get(hidden)).delete(hidden);
  }
  return given;
}
