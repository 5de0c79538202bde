// The type of the App object, which app.mjs passes to each page (a "place") and to its parts.

/**
 * @typedef {object} App
 * @property {{ read_only?: boolean, live?: boolean, labs?: boolean, bootstrap?: string,
 *              layout?: string, layout_fixed?: boolean, cluster?: boolean, why_no_grading?: string, drill?: boolean }} console
 *   empty until the server has answered
 * @property {() => void} redraw
 * @property {() => Promise<void>} inform
 * @property {(address: string) => Promise<void>} go
 * @property {object} [place] the page that is shown, which is undefined until the first one has loaded
 * @property {(code: string) => void} setLanguage
 * @property {Promise<unknown>} translated Resolves when the labels are in the reader's language.
 * @property {(text: string) => unknown} waiting
 * @property {string} [doubt] Replaces the claim that a list is empty, while the list may be out of date.
 * @property {<T>(work: () => Promise<T>, repeated?: object) => Promise<T | undefined>} try
 */
export {};
