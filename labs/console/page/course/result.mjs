// LabResult: a lab's run while it is graded, and then its verdict and picture, as on the page of a run.
import { get, path } from '../api.mjs';
import { t } from '../labels.mjs';
import { clock, day, number } from '../model/text.mjs';
import { unpack } from '../model/unpack.mjs';
import { hasFailed, programFacts, verdict } from '../parts/verdict.mjs';
import RunPlace from '../places/run.mjs';
import { recordingView } from '../player.mjs';
import { h } from '../view.mjs';
import { checksView } from './checklist.mjs';
import { folding } from './folding.mjs';
import { runsPanel } from './panels.mjs';
import { onward } from './path.mjs';
import { announcement, capitalized, plainOutput } from './words.mjs';
import { isUnsaved, Workspace } from './workspace.mjs';

/** @typedef {import('./types.mjs').Lab} Lab */
/** @typedef {import('./types.mjs').Grading} Grading */

const runs_shown = 30;

/** @type {(sign: string, words: unknown, ...more: unknown[]) => unknown} */
export const headline = (sign, words, ...more) =>
  h(
    'section',
    { class: `verdict ${sign === '✕' ? 'failed' : ''}`, 'aria-label': t('Verdict') },
    h('h1', null, sign && h('i', { 'aria-hidden': 'true' }, sign), words),
    more,
  );

/** @type {(output: import('./types.mjs').Output) => string} */
const textOf = ({ head, omitted, tail }) =>
  (
    plainOutput(head) +
    (omitted > 0 ? `\n\n${t('… {} bytes left out …', number(omitted))}\n\n${plainOutput(tail)}` : '')
  ).trimEnd();

// Returns a link to the text for learners that a rule sends the reader to: a note, or a file of the
// lab's folder.
/** @type {(lab: Lab, rule: string) => unknown} */
export function readingFor({ id, texts, reading }, rule) {
  const [name] = reading[rule] ?? [];
  const text = texts.find(({ path: file, address }) => file === name || address === `/lab/${id}/${name}`);
  return text && h('a', { href: text.address }, t('Read {}', name));
}

// The step that follows the one which this run completed. A run that repaired a step leads to the first open one.
/** @type {(lab: Lab, run: string) => number} */
export const stepAfter = (lab, run) =>
  Math.max(lab.step_runs[run] ?? 0, run === lab.runs[0]?.id ? lab.steps_done : 0) + 1;

/** @type {(lab: Lab, player: any) => unknown} */
function verdictOfStep(lab, player) {
  const { run } = player.run.verdict;
  const stepDone = lab.wrong_answers.length > 0 && run === lab.runs[0]?.id ? 0 : lab.step_runs[run];
  const isOfLaterStep = run === lab.runs[0]?.id && lab.earlier_step_first !== '';
  const hidesFix = run === lab.lesson_run;
  const nextStep = stepAfter(lab, run);
  return [
    isOfLaterStep && h('p', { class: 'note' }, lab.earlier_step_first),
    verdict(player, { isEnglish: lab.language === 'en', stepDone, nextStep, isOfLaterStep, hidesFix }),
  ];
}

/** @param {import('./types.mjs').Ending} trial */
function trialView(trial) {
  const isBad = hasFailed(trial.ending) || trial.ending === 'stuck';
  return headline(
    isBad ? '✕' : '▸',
    capitalized(trial.ending_text) || t('This run has no verdict'),
    programFacts(trial),
    !isBad &&
      h('p', { class: 'happened soft' }, t('Run only starts your program. Grade also tests it, and ticks the steps.')),
  );
}

/** @type {(progress: import('./types.mjs').Progress) => unknown} */
const progressView = ({ checks, reached, awaited, cause, completed_step: step }) => [
  step
    ? h(
        'p',
        { class: 'happened' },
        t('Step {} is done. The run continues with the later steps, but you may stop it.', step),
      )
    : undefined,
  reached && h('p', { class: 'happened' }, `${capitalized(reached)}.`),
  awaited && h('p', { class: 'happened' }, t('Waiting for: {}', awaited)),
  cause && h('p', { class: 'happened' }, h('b', null, t('Likely cause: {}', cause))),
  checksView(checks.map(({ text, met }) => ({ text, state: met ? 'met' : 'not-reached' }))),
];

export class LabResult {
  /** @type {RunPlace | null} */
  shown = null;
  /** @type {Record<string, string>} The versions of the learner's files when the shown run began. */
  versions = {};
  loading = ''; // The run and the language that were requested last.
  answered = ''; // The run of the server's latest response.
  began = 0; // When the current run began, by this browser's clock.
  /** @type {Grading | null} */
  told = null;
  output = '';
  isAtEnd = true; // Whether the output is scrolled to its end. If so, it follows new output.
  /** @type {'grade' | 'try' | ''} The requested action, from the click until its run has begun. */
  requested = '';
  replayed = ''; // The run whose picture shows the replay slider.
  opened = ''; // The run whose output has already been scrolled to its first error.

  /**
   * @param {import('./types.mjs').App} app
   * @param {URLSearchParams} query Without the parameter `run`, the latest run is shown.
   */
  constructor(app, query) {
    this.app = app;
    this.chosen = query.get('run');
    this.rows = query.get('rows') ?? '';
    this.clock = setInterval(() => this.told?.running && app.redraw(), 1000);
  }

  close() {
    clearInterval(this.clock);
  }

  // Returns `grading` if its run is the one to show. Returns null if the reader chose another run,
  // or a terminal has graded since.
  /** @type {(lab: Lab, grading: Grading | null) => Grading | null} */
  inView({ runs: [latest] }, grading) {
    const run = grading?.verdict?.run;
    if (!grading || this.chosen) return run === this.chosen ? grading : null;
    return grading.running || !latest || latest.id === run || latest.time_ms < grading.began_ms ? grading : null;
  }

  /** @type {(lab: Lab, grading: Grading | null) => string | undefined} */
  runOf(lab, grading) {
    const own = this.inView(lab, grading);
    return this.chosen ?? (own ? (own.verdict ?? own.trial)?.run : lab.runs[0]?.id);
  }

  // After the learner has started over, the last result says nothing about the files in the editor.
  /** @type {(lab: Lab, grading: Grading | null) => boolean} */
  isOfOldFiles(lab, grading) {
    const id = this.runOf(lab, grading);
    const time = lab.runs.find((run) => run.id === id)?.time_ms ?? this.inView(lab, grading)?.began_ms;
    return time !== undefined && time < lab.reset_ms;
  }

  // Whether a file has changed since the shown run began. New files do not count, because the program may write them.
  /** @type {(lab: Lab, grading: Grading | null) => boolean} */
  isOutdated(lab, grading) {
    /** @type {(file: import('./workspace.mjs').WorkFile) => boolean} */
    const hasChanged = (file) => {
      const version = this.versions[file.name];
      return Boolean(version && file.stored.version) && (isUnsaved(file) || file.stored.version !== version);
    };
    return Boolean(this.playerOf(lab, grading)) && Workspace.of(lab.id).files.some(hasChanged);
  }

  /** @type {(lab: Lab, grading: Grading | null) => unknown} */
  outdatedNote(lab, grading) {
    const words = t('This result is for an earlier version of your files.');
    return this.isOutdated(lab, grading) && h('p', { key: 'outdated', class: 'note outdated' }, words);
  }

  /** @type {(lab: Lab, grading: Grading | null) => Promise<void>} */
  async update(lab, grading) {
    if (grading && grading !== this.told) {
      this.began = performance.now() - grading.elapsed_ms;
      this.output = textOf(grading.output);
    }
    this.told = grading;
    const id = this.runOf(lab, grading);
    const wanted = `${id} ${lab.language}`;
    if (!id || wanted === this.loading) return;
    this.loading = wanted;
    const [document, versions] = await Promise.all([
      get(`${path('api', 'runs', id)}?lang=${lab.language}`),
      get(path('api', 'runs', id, 'files')),
    ]).catch((error) => {
      // A lost connection is no response, so the next update requests the run again.
      if (error.status !== 0) this.answered = id;
      else if (wanted === this.loading) this.loading = '';
      throw error;
    });
    this.answered = id;
    if (wanted !== this.loading) return;
    this.versions = versions;
    this.shown = new RunPlace(this.app, [id], { document: unpack(document) });
    // Moving the player's cursor must not change the lab's address.
    this.shown.player.moved = () => {};
    if (this.rows) this.shown.player.filterRows(this.rows);
    this.app.redraw();
  }

  // Up and down scroll the page, unless the picture has the focus.
  /** @type {(key: string, event: KeyboardEvent) => boolean} */
  key(key, { target }) {
    const isInside = target instanceof Element && target.closest('.recording') !== null;
    return (isInside || ['ArrowLeft', 'ArrowRight', 'r'].includes(key)) && Boolean(this.shown?.key(key));
  }

  /** @type {(lab: Lab, grading: Grading | null) => any} */
  playerOf(lab, grading) {
    const id = this.runOf(lab, grading);
    // A lab that was loaded before the grade ended does not have its progress yet.
    const isKnown = this.chosen || id === grading?.trial?.run || lab.runs.some((run) => run.id === id);
    return id && isKnown && !this.requested && this.shown?.id === id ? this.shown.player : undefined;
  }

  /** @type {(lab: Lab, grading: Grading | null) => import('./types.mjs').Ending | undefined} */
  endingOf(lab, grading) {
    if (this.requested) return undefined;
    return this.inView(lab, grading)?.trial ?? this.playerOf(lab, grading)?.run.verdict;
  }

  /**
   * Classifies the result of the shown run. `isFinished` means that the step that it completed is
   * still on the screen.
   * @param {Lab} lab
   * @param {Grading | null} grading
   * @param {boolean} isFinished
   * @param {boolean} isUntried True if the run had the files with which the current step began.
   * @returns {'own-error' | 'finished' | 'later-step' | 'next-step' | 'rule' | undefined}
   */
  kindOf(lab, grading, isFinished, isUntried = false) {
    const ended = this.endingOf(lab, grading);
    const judged = this.playerOf(lab, grading)?.run.verdict;
    if (!judged) return ended && hasFailed(ended.ending) ? 'own-error' : undefined;
    if (judged.outcome !== 'FAIL') return undefined;
    if (judged.graded_by) return judged.findings.length > 0 && !judged.ended_early ? 'rule' : undefined;
    if (judged.is_own_error) return 'own-error';
    const isLatest = judged.run === lab.runs[0]?.id;
    if (hasFailed(judged.ending) || (isLatest && lab.wrong_answers.length > 0)) return 'rule';
    if (isFinished) return 'finished';
    if (isLatest && lab.earlier_step_first) return 'later-step';
    return lab.step_runs[judged.run] || isUntried ? 'next-step' : 'rule';
  }

  // The rule whose facts are shown below the editor.
  /** @type {(lab: Lab, grading: Grading | null) => string | undefined} */
  explainedRule(lab, grading) {
    return this.kindOf(lab, grading, false) === 'later-step' ? undefined : this.playerOf(lab, grading)?.rule;
  }

  /** @type {(lab: Lab, grading: Grading | null, hints: unknown) => unknown} */
  view(lab, grading, hints) {
    const own = this.inView(lab, grading);
    const id = this.runOf(lab, grading);
    if (!own && !id && !this.requested) {
      return h(
        'p',
        { class: 'empty' },
        lab.folder
          ? t('No run yet. Grade runs your program on a new broker.')
          : h('a', { href: `/lab/${lab.id}` }, t('No run yet. Start the lab first.')),
      );
    }
    const player = this.playerOf(lab, grading);
    const judged = player?.run.verdict;
    // A stored verdict may number its rules differently from the lab's explanations.
    const rule = judged?.ended_early || judged?.graded_by ? '' : (player?.rule ?? '');
    const isRuleFailed = judged?.findings.some(
      (/** @type {{ rule: string, outcome: string }} */ each) => each.rule === rule && each.outcome === 'FAIL',
    );
    const needsOutput = !judged || Boolean(judged.program) || judged.outcome === 'INCONCLUSIVE';
    return h(
      'div',
      { class: 'result' },
      this.outdatedNote(lab, grading),
      h('div', { key: 'verdict', lang: lab.language }, judged ? verdictOfStep(lab, player) : this.undecided(own, id)),
      lab.explanations[rule] &&
        folding(
          { key: `why ${rule}`, class: 'why' },
          false,
          h('summary', null, t('What rule {} checks, and why', rule)),
          h('p', { lang: lab.language }, lab.explanations[rule]),
        ),
      judged &&
        h(
          'p',
          { key: 'onward', class: 'ways' },
          judged.outcome === 'PASS'
            ? lab.state === 'passed' && onward(lab)
            : h('a', { class: 'plain', href: `/lab/${lab.id}` }, t('Back to your program')),
          isRuleFailed && readingFor(lab, rule),
        ),
      h(
        'div',
        { key: 'help', class: 'help-row' },
        judged?.outcome !== 'PASS' && !this.rows && hints,
        own && this.outputView(needsOutput, this.endingOf(lab, grading)),
      ),
      player && this.rows && this.aboutRows(player),
      player &&
        !judged?.ended_early &&
        h(
          'div',
          { key: 'picture', class: `recording ${player.beat ? '' : 'without-requests'}` },
          recordingView(player, undefined),
        ),
      h('div', { key: 'runs', class: 'below' }, player && this.aboutRun(lab, id ?? ''), runsPanel(lab, runs_shown, id)),
    );
  }

  /** @type {(player: any) => unknown} */
  aboutRows(player) {
    const showAll = () => {
      this.rows = '';
      player.filterRows('');
    };
    const rows = this.rows.replaceAll(',', ', ');
    return h(
      'p',
      { key: 'rows', class: 'ways' },
      player.hasNoMatch && t('No row of this run contains: {}', rows),
      player.filter && [
        h('b', null, t('Only the rows that contain: {}', rows)),
        h('button', { class: 'link', onclick: showAll }, t('Show all rows')),
      ],
    );
  }

  /** @type {(own: Grading | null, id?: string) => unknown} */
  undecided(own, id) {
    if (this.requested) return headline('◌', this.requested === 'try' ? t('Running …') : t('Grading …'));
    if (own?.trial) return trialView(own.trial);
    if (own?.trying && own.running) return headline('◌', t('Running …'));
    if (own?.running) {
      const seconds = Math.max(Math.floor((performance.now() - this.began) / 1000), 0);
      const latest = announcement(this.output) ?? t('The grader prepares a broker, and starts your program.');
      const status = own.progress ? progressView(own.progress) : h('p', { class: 'happened' }, latest);
      return headline('◌', t('Grading … {} s', seconds), h('div', { role: 'status' }, status));
    }
    if (own?.verdict?.trouble) return headline('?', t('Inconclusive: {}', own.verdict.trouble));
    if (own?.stopped) return headline('■', t('Stopped: this run has no verdict'));
    if (own && !own.verdict) {
      return headline(
        '!',
        own.trying ? t('Not run') : t('Not graded'),
        h('p', { class: 'happened' }, announcement(this.output)),
      );
    }
    return this.answered === id && !(this.shown?.id === id && this.shown.player.run?.verdict)
      ? headline('?', t('This run has no verdict'))
      : headline('◌', t('Reading the verdict …'));
  }

  // Draws the run's output. It is scrolled to the program's first error, or otherwise follows new
  // output.
  /** @type {(isNeeded: boolean, judged?: { run: string, first_error: { text: string } }, name?: string) => unknown} */
  outputView(isNeeded, judged, name = t('What your program and the grader printed')) {
    const { output } = this;
    const at = judged?.first_error.text ? output.indexOf(judged.first_error.text.slice(0, 40)) : -1;
    const [from, to] = [output.lastIndexOf('\n', at) + 1, `${output}\n`.indexOf('\n', at)];
    const place = (/** @type {HTMLElement} */ element) => {
      const error = element.querySelector('mark');
      if (!error && this.isAtEnd && !this.told?.trying) element.scrollTop = element.scrollHeight;
      if (!error || !element.checkVisibility() || this.opened === judged?.run) return;
      element.scrollTop = error.offsetTop - element.clientHeight / 3;
      this.opened = judged?.run ?? '';
    };
    const note = (/** @type {{ target: HTMLElement }} */ { target }) => {
      this.isAtEnd = target.scrollTop + target.clientHeight + 4 >= target.scrollHeight;
    };
    return folding(
      { key: `output ${isNeeded}`, class: 'output' },
      isNeeded,
      h('summary', { onclick: this.app.redraw }, name),
      h(
        'pre',
        { role: 'log', 'aria-live': 'off', 'aria-label': t('Output'), tabindex: 0, drawn: place, onscroll: note },
        at < 0
          ? output || t('Nothing.')
          : [output.slice(0, from), h('mark', null, output.slice(from, to)), output.slice(to)],
      ),
    );
  }

  /** @type {(lab: Lab, id: string) => unknown} */
  aboutRun({ id: lab, runs }, id) {
    const run = runs.find((each) => each.id === id);
    return h(
      'p',
      { class: 'soft ways' },
      h('a', { href: path('run', id) }, t('Open this run on a page of its own')),
      run && [
        h('span', null, `${day(run.time_ms)} ${clock(run.time_ms).slice(0, 8)}`),
        h('span', null, t('The same data and faults:'), ' ', h('code', null, `./lab grade ${lab} --seed ${run.seed}`)),
      ],
    );
  }
}
