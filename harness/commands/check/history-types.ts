/** A type of history that `zabcheck check --as` can check. */
export interface HistoryType {
  readonly name: string;
  /** The operations with their arguments and results. */
  readonly operations: string;
  /** A valid operation, in the two lines of its events. */
  readonly example: readonly [invoked: string, answered: string];
  /** What --initial must contain; absent if it is optional. */
  readonly initial?: string;
  /** False if it needs `--as`: it demands more than its operations suggest, repeats another type, or has its own format. */
  readonly isAssumed?: false;
  /** It holds wherever one of these earlier types does. */
  readonly weakerThan?: readonly string[];
}

/** An event in the format of Jepsen's history.txt: process, type, function, value. */
function events(f: string, argument: string, response: string): HistoryType["example"] {
  return [`0 :invoke :${f} ${argument}`, `0 :ok :${f} ${response}`];
}

/** An event in the format of this project's history.jsonl, with the zxid of the response. */
function created(path: string, mode: string, answered: string): HistoryType["example"] {
  const event = (type: string, value: string, proof: string): string =>
    `{"process":0,"type":"${type}","f":"create","value":{"path":"${value}","data":"","mode":"${mode}"},"session":"0x1"${proof}}`;
  return [event("invoke", path, ""), event("ok", answered, ',"zxid":1')];
}

/** All types, in the order of the help text. */
export const historyTypes: readonly HistoryType[] = [
  { name: "register", operations: "write v; read -> v", example: events("read", "nil", "nil") },
  {
    name: "cas-register",
    weakerThan: ["register"],
    operations: "write v; read -> v; cas [old new], which fails or answers false if it finds another value",
    example: events("cas", "[nil 3]", "[nil 3]"),
  },
  {
    name: "zookeeper-register",
    weakerThan: ["register", "cas-register"],
    operations: "the same with ZooKeeper's guarantee: a process may read stale values, but never goes back",
    example: events("read", "nil", "nil"),
  },
  {
    name: "versioned-register",
    operations: "single znodes: create, delete, setData, getData, exists, check {path, data, version}",
    example: events("getData", '{:path "/a"}', '{:data "" :stat {:version 0}}'),
  },
  {
    name: "kv",
    operations: "put and append {key, value}; get {key} -> {key, value}; values are strings",
    example: events("get", '{:key "a"}', '{:key "a" :value ""}'),
  },
  {
    name: "set",
    operations: "add v; remove v; contains v -> true or false; read -> all elements",
    example: events("read", "nil", "#{}"),
  },
  {
    name: "queue",
    operations: "enqueue v; dequeue -> v, or nil if it is empty; drain -> all remaining values, in order",
    example: events("dequeue", "nil", "nil"),
  },
  {
    name: "stack",
    operations: "push v; pop -> v, or nil if it is empty",
    example: events("pop", "nil", "nil"),
  },
  {
    name: "priority-queue",
    operations: "insert v; delete-min -> the least, or nil if it is empty",
    example: events("delete-min", "nil", "nil"),
  },
  {
    name: "counter",
    operations: "add n; read -> the sum",
    example: events("read", "nil", "0"),
  },
  { name: "append-list", operations: "append v; read -> all in order", example: events("read", "nil", "[]") },
  {
    name: "unique-ids",
    operations: "generate -> an id that was never returned before",
    example: events("generate", "nil", "7"),
  },
  {
    name: "mutex",
    operations: "acquire; release, which anybody may do",
    example: events("acquire", "nil", "nil"),
  },
  {
    name: "owner-aware-mutex",
    operations: "the same, but only its owner can release it; fencing tokens increase: {:fence 7}",
    example: events("acquire", '"a"', "true"),
  },
  {
    name: "reentrant-mutex",
    operations: "the same, and its owner may acquire it again",
    example: events("acquire", '"a"', "true"),
  },
  {
    name: "semaphore",
    operations: "acquire; release; --initial is the number of permits",
    example: events("acquire", '"a"', "true"),
    initial: "2",
  },
  {
    name: "read-write-lock",
    operations: "acquire-read, release-read, acquire-write, release-write; only readers share it",
    example: events("acquire-read", '"a"', '"a"'),
  },
  {
    name: "etcd",
    isAssumed: false,
    operations: "requests and responses as etcd's robustness tests record them",
    example: events("range", '{:Start "a"}', "{:Range {:Count 0} :Revision 1}"),
  },
  {
    name: "lock",
    operations: "acquire and release, also -read and -write; a lost session releases it",
    example: events("acquire", "nil", "nil"),
  },
  {
    name: "recipe-queue",
    weakerThan: ["queue"],
    operations: "the same as queue; also checks that nothing is lost or dequeued twice",
    example: events("dequeue", "nil", "nil"),
  },
  {
    name: "barrier",
    operations: "enter and leave, with a barrier's name or {barrier, size}",
    example: events("enter", '{:barrier "b" :size 1}', '{:barrier "b" :size 1}'),
  },
  {
    name: "membership",
    operations: "join m; leave m; members -> a list",
    example: events("members", "nil", "[]"),
  },
  {
    name: "ids",
    isAssumed: false,
    operations: "generate -> an id; all are different",
    example: events("generate", "nil", "7"),
  },
  {
    name: "increasing-ids",
    isAssumed: false,
    operations: "generate -> an id; later ones are greater",
    example: events("generate", "nil", "7"),
  },
  {
    name: "zookeeper",
    operations: "the operations of ZooKeeper's clients, with the zxid of each response; also named znodes",
    example: created("/a", "persistent", "/a"),
  },
  {
    name: "election",
    operations: "the same, with candidates below /zabcheck/leader-election/candidates",
    example: created(
      "/zabcheck/leader-election/candidates/c-",
      "ephemeral-sequential",
      "/zabcheck/leader-election/candidates/c-0000000000",
    ),
  },
];
