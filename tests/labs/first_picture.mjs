// Draws the picture of a lab's result without a browser, for first_picture_test.py.
//
//   node first_picture.mjs PAGE_FOLDER DOCUMENT...
//
// For each run's document, it prints a line of JSON with the verdict, the run's topics, and the
// picture's drawings in their order.
import { readFileSync } from 'node:fs';
import { pathToFileURL } from 'node:url';

const [folder, ...documents] = process.argv.slice(2);
const editor = { clientWidth: 720, clientHeight: 300 };

// The view library registers these when it is loaded.
globalThis.addEventListener = () => {};
globalThis.ResizeObserver = class {
  observe() {}
};

const load = (file) => import(pathToFileURL(`${folder}/${file}`));
const [{ Player }, { unpack }, { runPicture }, { withoutFrames }] = await Promise.all(
  ['player.mjs', 'model/unpack.mjs', 'course/run_picture.mjs', 'course/finding_view.mjs'].map(load),
);

const isElement = (view) => Boolean(view?.tag);
const classesOf = (view) => `${view.props.class}`.split(' ');
const isFolded = (view) => view.tag === 'title' || view.props.popover || (view.tag === 'details' && !view.props.open);

function textOf(view) {
  if (Array.isArray(view)) return view.map(textOf).join(' ');
  if (!isElement(view)) return view ? `${view}` : '';
  return isFolded(view) ? '' : textOf(view.children);
}

// Returns the outermost elements that pass the test.
const find = (view, test) =>
  test(view) ? [view] : view.children.filter(isElement).flatMap((child) => find(child, test));
const withClass = (view, ...names) => find(view, (each) => classesOf(each).some((name) => names.includes(name)));

// Returns the words that say what a drawing is about: a row's label, the title of the first of several
// logs, or else the whole text.
function headingOf(drawing) {
  const isOfLogs = classesOf(drawing).includes('of-segments');
  const [label] = isOfLogs ? find(drawing, ({ tag }) => tag === 'h2') : withClass(drawing, 'row-head');
  return textOf(label ?? drawing).split(/[^\w-]+/);
}

function measure(view) {
  view.props.drawn?.({ ...editor });
  view.children.filter(isElement).forEach(measure);
}

// Returns the values that the logs show in a program's transactions, although no table of transactions has them there.
function strayValues({ pictures, last, cast }) {
  const tables = pictures.filter(({ kind }) => kind === 'transactions');
  const listed = tables.flatMap(({ items }) => items.flatMap(({ records }) => records.map(({ frame }) => frame)));
  return [...last.partitions.values()]
    .flatMap(({ logs }) => [...logs.values()].flatMap(({ segments }) => segments))
    .filter(({ transaction, who, frame }) => transaction && cast.of(who)?.isClient && !listed.includes(frame))
    .flatMap(({ records }) => records.map(([, , , value]) => value));
}

for (const file of documents) {
  const player = new Player(() => {});
  player.open(unpack(JSON.parse(readFileSync(file, 'utf8'))));
  const { verdict, findings } = player.run;
  const finding = findings.find(({ outcome }) => outcome === 'FAIL');
  const topics = [...new Set([...player.run.last.partitions.values()].map(({ topic }) => topic))];
  const shown = { verdict, finding, topics, stray: strayValues(player.run), drawings: [] };
  // The page shows these sentences with their frames, because it cannot leave them out.
  shown.with_frames = findings.flatMap((each) =>
    ['saw', 'advice'].filter((part) => each[part] && !withoutFrames(each.linked[part])).map((part) => each[part]),
  );
  if (player.beat && !verdict.is_own_error) {
    // The first drawing tells the rows their width.
    measure(runPicture(player, finding, false));
    const picture = runPicture(player, finding, false);
    shown.drawings = withClass(picture, 'picture', 'log-row', 'quorum').map((drawing) => ({
      text: textOf(drawing).replace(/\s+/g, ' ').trim(),
      heading: headingOf(drawing),
      marked: textOf(withClass(drawing, 'subject', 'missing', 'quoted')),
      is_row: classesOf(drawing).includes('log-row'),
      marked_offsets: withClass(drawing, 'subject').map(({ children: [offset] }) => Number(textOf(offset))),
      day: textOf(find(drawing, ({ props }) => props['aria-current'] === 'date')),
    }));
  }
  console.log(JSON.stringify(shown));
}
