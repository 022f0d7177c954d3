"""kazoo's recipes without precautions, for `zabcheck reproduce`. Copy ../programs/kazoo_lock.py instead.

The argument: "listens" uses Lock, "ignores-lost" does so without a listener, "syncs" with a sync before it
looks for its znode, and "semaphore" uses a Semaphore with one lease.
"""
import json, os, sys, threading
from kazoo.client import KazooClient, KazooState
from kazoo.recipe.lock import Lock, Semaphore
from kazoo.retry import KazooRetry

printing = threading.Lock()
holds = threading.Event()


def say(**line):
    with printing:
        print(json.dumps(line), flush=True)


def listen(state):
    if state != KazooState.CONNECTED and holds.is_set():
        holds.clear()
        say(event="lock", value=False)


zookeeper = KazooClient(os.environ["ZABCHECK_SERVERS"], int(os.environ["ZABCHECK_SESSION_MS"]) / 1000,
                        command_retry=KazooRetry(max_tries=-1, max_delay=1))
if "ignores-lost" not in sys.argv:
    zookeeper.add_listener(listen)
if "syncs" in sys.argv:
    find_node = Lock._find_node
    Lock._find_node = lambda lock: zookeeper.sync(lock.path) and find_node(lock)
recipe = Semaphore if "semaphore" in sys.argv else Lock
for line in sys.stdin:
    request = json.loads(line)
    if request["op"] == "start":
        zookeeper.start(timeout=30)
    elif request["op"] == "acquire":
        lock = recipe(zookeeper, os.environ["ZABCHECK_PATH"] + "/lock")
        lock.acquire()
        holds.set()
    elif request["op"] == "release":
        holds.clear()
        lock.release()
    say(id=request["id"], ok=True)
