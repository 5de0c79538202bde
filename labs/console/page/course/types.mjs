// The types of the server's responses about the course: labs/cli/page_commands.cc,
// labs/console/course/grading.h.

/**
 * @typedef {{ id: string, title: string, goal: string, state: 'new' | 'begun' | 'passed',
 *             chapter: string, minutes: number, short: boolean }} Summary
 * @typedef {{ language: string, languages: string[] }} Languages
 * @typedef {Languages & { chapters: { title: string, labs: Summary[] }[], next: Summary | null }} Chapters
 *
 * @typedef {{ path: string, shown: string, address: string }} KnownText
 * @typedef {Languages & { text: { path: string, language: string, html: string }, texts: KnownText[] }} Text
 *
 * @typedef {{ id: string, name: string, trouble: string }} Starter
 * @typedef {{ id: string, outcome: string, headline: string, seed: number, time_ms: number }} ListedRun
 * @typedef {import('../parts/question.mjs').Question & { step: number, run: string, rows: string }} LabQuestion
 * @typedef {{ id?: string, text: string, state: 'met' | 'not-met' | 'not-reached', detail?: string,
 *   linked?: string[] }} Check `linked` has the pieces of `detail`, every second of which is a frame's number.
 * @typedef {{ file: string, line: number, text?: string }} SourceLine A line with a `text` is the
 *   location of that error.
 * @typedef {Summary & Text & { folder: string | null, files: string[], starters: Starter[], starter: string,
 *           preferred_starters: string[], reset_ms: number, starter_comments: Record<string, string>,
 *           has_own_error: boolean,
 *           steps: string[], steps_done: number, earlier_step_first: string, can_try: boolean, lacks_python: boolean,
 *           next_graded_step: number, steps_error: string, step_runs: Record<string, number>,
 *           lesson_run: string, questions: LabQuestion[], wrong_answers: string[], todo: SourceLine | null,
 *           checklist: { state: 'done' | 'todo' | 'broken', checks: Check[], title: string, example: string,
 *                        example_language: string, needs_edit: boolean }[], stages: Record<string, Text['text']>,
 *           missing: string[], hints: string[], hint_count: number, hint_step: number,
 *           ahead: import('./path.mjs').Step[], reading: Record<string, string[]>,
 *           explanations: Record<string, string>, runs: ListedRun[] }} Lab
 * @typedef {{ name: string, folder: string, files: { name: string, text: string }[] }} Solution
 *
 * @typedef {{ head: string, omitted: number, tail: string }} Output
 * @typedef {{ run: string, ending: string, ending_text: string, program: string,
 *             first_error: Required<SourceLine> }} Ending How the program ended, in a verdict or after Run.
 * @typedef {{ checks: { text: string, met: boolean }[], awaited: string, cause: string,
 *             reached?: string, completed_step?: number }} Progress
 * @typedef {{ lab: string, running: boolean, watching: boolean, stopped: boolean, began_ms: number,
 *             elapsed_ms: number, trying: boolean, output: Output, trial: Ending | null, progress: Progress | null,
 *             verdict: { run: string, outcome: string, trouble: string } | null }} Grading
 *
 * @typedef {object} App
 * @property {{ why_no_grading?: string }} console
 * @property {() => void} redraw
 * @property {(code: string) => void} setLanguage
 * @property {Promise<unknown>} translated
 * @property {(path: string) => Promise<void>} go
 * @property {(text: string) => unknown} waiting
 * @property {(error: unknown) => void} fail
 * @property {<T>(work: () => Promise<T>, repeated?: unknown) => Promise<T | undefined>} try
 */
export {};
