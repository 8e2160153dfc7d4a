// What the page's scripts share, for editors and the type checker: the data that PageData.java makes of each run, and
// what panels and tables are. Times are seconds since the run's first event or, of several runs, their first faults.

type Span = [from: number, to: number];

interface PageData {
  runs: Run[];
  /** Live, the markup of the page's top, and its language. */
  top?: string;
  language?: string;
}

interface Run {
  name: string;
  /** When second 0 was, in milliseconds since 1970. */
  t0: number;
  begin: number;
  end: number;
  events: number;
  damaged: number;
  firstDamage: string;
  /** Whether it did not come to its end. */
  brokeOff: boolean;
  /** The state of a run in progress, or null if the run has ended. */
  pending: Pending | null;
  /** Whether its times count from its first fault. */
  isAligned: boolean;
  /** How often each type of event came that the page does not know. */
  undrawn: Record<string, number>;
  /** What is not shown one by one, in words. */
  summed: string[];

  verdict: Totals | null;
  load: Totals | null;
  processing: Totals | null;
  lostRecords: LostRecords | null;

  writers: Writer[];
  acks: number;
  lastAck: number | null;
  rate: Bins;
  /** Each acknowledgement, while they are few. */
  single?: { x: number[], us: number[], seq: number[], p: number[] };
  /** Without single: latencies by time. */
  delays: Bins;
  errorTimes: Bins;
  errors: { error: string, first: number, n: number }[];
  /** The stalls in which no partition acknowledged anything. */
  gaps: Span[];
  /** The longest stall of any partition, in seconds. */
  longestWriteStall: number;

  processed: Bins;
  refusedCommits: Bins;
  records: number;
  members: string[];
  memberFaults: { t: number, member: string, state: string }[];
  longestStall: number;
  owned: OwnedPartition[];
  /** Times in which not every partition had an owner. */
  rebalances: Span[];

  /** The active controller, -1 for none, and its epoch, -1 where that is not known. */
  controller: { x: number[], node: number[], epoch: number[] };
  isr: IsrStates;
  /** By a node's id, its states, as STATES numbers them. */
  nodes: Record<string, { x: number[], state: number[] }>;
  /** Links that were cut or slow at some time. */
  links: NodeLink[];
  partitions: LedPartition[];
  faults: Mark[];
  restored: Mark[];
  /** The marks of the timeline. */
  deeds: Deed[];
  outages: FaultCost[];
  /** How long clients waited for each fault, and what for. */
  waits: Wait[];
  phases: Step[];
  /** Ids of the voters that are no brokers. */
  controllersOnly: number[];
  /** Of a live page, the cluster as it is now. */
  cluster: ClusterState | null;

  windows: LoadWindows;
  summaries: LoadSummary[];
  /** Latencies by percentile, by the tag of their log. */
  curves: Record<string, Curve>;
}

interface Pending {
  /** The numbers of the faults whose effect on clients isn't fully known yet. They start at 1. */
  faults: number[];
  /** A sentence for each failure that the checks have found so far. */
  failures: string[];
  /** While a disruption lasts, this counts the partitions that have acknowledged a record sent after its start. */
  writes?: { since: number, confirmed: number, total: number };
}

/** How many acknowledged records are lost, and when: all of them between these times, or of the first ones. */
interface LostRecords {
  areAll: boolean;
  n: number;
  x: number[];
}

/** Counts by time, of bins that are not empty; where they have values, with their mean and maximum. */
interface Bins {
  width: number;
  x: number[];
  n: number[];
  mean: number[];
  max: number[];
}

interface IsrStates {
  x: number[];
  inSync: number[];
  listed: number[];
  replicas: number[];
  urp: number[];
  online: number[];
  partitions: number[];
  /** Since when the metadata was frozen, -1 where it was not. */
  frozen: number[];
}

/** A link between two nodes, or one direction of it: its states, as panels-links.js numbers them. */
interface NodeLink {
  name: string;
  x: number[];
  state: number[];
  delayMs: number[];
}

interface LedPartition {
  topic: string;
  p: number;
  isWritten: boolean;
  x: number[];
  /** Ids of nodes, NO_LEADER or NOT_KNOWN. */
  leader: number[];
  gaps: Span[];
}

interface OwnedPartition {
  group: string;
  topic: string;
  p: number;
  x: number[];
  /** Places in the run's members, or NOBODY. */
  owner: number[];
  stalls: Span[];
}

/** A partition, or the name above some. */
type Row<P> = P | string;

/** A fault of a node, or its restoration. */
interface Mark {
  t: number;
  node: number;
  /** True if the process keeps running during the fault. */
  isRunning?: boolean;
  isPowerLoss?: boolean;
}

/** A step of the lab; it has no end while it lasts. */
interface Step {
  name: string;
  from: number;
  to?: number;
}

type Moment = 'at' | 'restored' | 'elected' | 'firstAck' | 'allAck' | 'inSync';

/** What a fault cost: when something happened, where it did. */
interface FaultCost extends Partial<Record<Moment, number>> {
  at: number;
  name: string;
  /** False only where it is known that the node has none. */
  hasReplicas: boolean;
  /** Remarks of outages, by their keys. */
  notes: string[];
  /** The longest gap of a partition, and its phases in milliseconds. */
  gap: { topic: string, partition: number, ms: number, ended: boolean, [phase: string]: any } | null;
  /** The longest stall of a consumer group in seconds, if one was running. */
  consumerStall?: number;
  /** The moments that the evidence doesn't fix, in milliseconds after the fault. */
  ranges: Partial<Record<Moment, { leastMs: number, mostMs: number | null }>>;
}

/** A writer of one topic, as of its latest report. */
interface Writer {
  from: number;
  to: number;
  hasEnded: boolean;
  allStalledSince?: number;
  someStalledSince?: number;
}

/** The longest wait of a partition after a fault. */
interface Wait {
  time: string;
  isOfConsumers: boolean;
  phases: WaitPhase[];
}

interface WaitPhase {
  kind: string;
  name: string;
  time: string;
  x: Span;
}

/** The fields of a perf-summary event, which docs/reference/events.md lists. */
type LoadSummary = Record<string, number | undefined> & { steady?: boolean };

interface LoadWindows {
  x: number[];
  from: number[];
  rate: number[];
  /** The rate of each load test, if several ran at once. */
  parts: number[][];
  p50: number[];
  p99: number[];
  max: number[];
}

/** Percentiles and their milliseconds. */
interface Curve {
  n: number;
  max: number;
  p: number[];
  ms: number[];
  p50: number;
  p95: number;
  p99: number;
  p999: number;
}

/** A curve as it is drawn: by name and colour, those of runs after the first dashed. */
interface DrawnCurve {
  curve: Curve;
  tag: string;
  name: string;
  colour(): string;
  isFirstRun: boolean;
}

type Outcome = 'pass' | 'fail' | 'incomplete';

/** The counts of a check, by the names of their fields in its event. A count that the check lacks is absent. */
type Totals = Record<string, number>;

interface ClusterState {
  runtime: string | null;
  nodes: ClusterNode[];
  voters: number;
  answering: number;
  /** Whether there is no quorum; then since when the metadata has been frozen, or was already when somebody looked. */
  lost: boolean;
  frozenSince: string | null;
  frozenBefore: boolean;
  asOf: string;
  /** This is set if the server has stopped receiving the cluster's state. */
  expired?: true;
  overview: ClusterOverview;
}

/** ClusterOverview.java describes these fields. */
interface ClusterOverview {
  brokersOnline: number;
  brokers: number;
  controller: number;
  leaderless: boolean;
  outdated: boolean;
  total: { online: number, partitions: number, underReplicated: number, inSync: number, replicas: number };
  severity: Outcome;
  headline: Finding[];
  notes: Finding[];
  topics: TopicRow[];
}

interface Finding {
  key: string;
  arguments: (string | number)[];
}

interface PartitionState {
  name: string;
  blocksWrites: boolean;
}

interface TopicRow {
  name: string;
  state: PartitionState;
  replicationFactors: number[];
  outOfSync: number;
  minIsr: number | null;
  partitions: PartitionRow[];
}

interface PartitionRow {
  id: number;
  state: PartitionState;
  leader: number | null;
  replicas: number[];
  adding: number[];
  inSync: number[];
  records: number | null;
  bytes: number | null;
}

interface ClusterNode {
  id: number;
  port: string;
  broker: string;
  address: string | null;
  state: string | null;
  voter: string | null;
  /** How many records it is behind the leader, and for how long it has fetched none. */
  lag?: number;
  silentMs?: number;
}

// ---- What the page shows ----

/** A chart of the timeline. */
interface Panel {
  title: string | ((run: Run) => string);
  unit?(run: Run): string;
  /** Where it stands, if not in the timeline. */
  where?: 'story' | 'ruler';
  has(run: Run): boolean;
  /** When there is something to see, if that is not always. */
  times?(run: Run): Span;
  height(run: Run): number;
  /** Identifies the labels of the rows. The plot is rebuilt if they change. */
  rows?(run: Run): (string | number)[];
  /** Room above the plot, and between it and its times. */
  top?: number;
  below?: number;
  /** Whether it has times of its own: the others have those of the ruler. */
  hasTimes?: boolean;
  data(run: Run): uPlot.AlignedData;
  series(run: Run): uPlot.Series[];
  /** The range of its values. */
  y(run: Run): Span;
  /** Whether its values are of this run alone, so that others need not have the same range. */
  isOfOneRun?: boolean;
  scale?(): number;
  axis?(run: Run): uPlot.Axis;
  /** Draws under the plot. */
  under?(pen: Pen, run: Run): void;
  /** Draws over the plot. */
  draw?(pen: Pen, run: Run): void;
  /** Says what holds at a time. */
  read(run: Run, t: number): Words;
  /** Says what there is, while no time is chosen. */
  rest(run: Run): Words;
  key(run: Run): KeyEntry[];
}

/** A panel, with what says what it shows, and its key. */
interface DrawnPanel {
  kind: string;
  panel: Panel;
  section: HTMLElement;
  out: HTMLElement;
  key: HTMLElement;
  u: uPlot;
}

/** Parts of a sentence; null is none. */
type Words = (string | null)[];

/** A colour, with the classes of its sample before it, and what it means. */
type KeyEntry = string[];

/** A number with a label; of some, less is better. */
interface Figure {
  label: string;
  value: number;
  form(value: number): string;
  less?: boolean;
}

/** Times, and canvas pixels. */
interface Area {
  from: number;
  to: number;
  top: number;
  bottom: number;
}

/** Where the rows of nodes are: by a row's number, its y; and half of its height. */
interface NodeRows {
  ids: number[];
  y(i: number): number;
  half: number;
}

/** Where a text stands: between two times. */
interface Place {
  from: number;
  to: number;
  y: number;
}

/** The theme's colours: of lines, and of nodes and members, whose neighbours differ in lightness. */
interface Colours extends Record<string, any> {
  lines: string[];
  owners: string[];
}

/** What was done to nodes, links or members at one time. */
interface Deed {
  t: number;
  text: string;
  isRepair: boolean;
  /** Whether it is one of the few faults that kept clients waiting longest. */
  isWorst: boolean;
}
