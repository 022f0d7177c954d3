"""A client of kazoo's lock, for `zabcheck run lock --program`."""
import json, os, sys, threading
from kazoo.client import KazooClient, KazooState

printing = threading.Lock()
holds = threading.Event()


def say(**line):
    with printing:
        print(json.dumps(line), flush=True)


def listen(state):
    if state != KazooState.CONNECTED and holds.is_set():
        holds.clear()
        say(event="lock", value=False)


zookeeper = KazooClient(os.environ["ZABCHECK_SERVERS"], int(os.environ["ZABCHECK_SESSION_MS"]) / 1000)
if "ignores-lost" not in sys.argv:  # the mistake that `zabcheck reproduce kazoo-lock` shows
    zookeeper.add_listener(listen)
for line in sys.stdin:
    request = json.loads(line)
    if request["op"] == "start":
        zookeeper.start(timeout=30)
    elif request["op"] == "acquire":
        lock = zookeeper.Lock(os.environ["ZABCHECK_PATH"] + "/lock")
        lock.acquire()
        holds.set()
    elif request["op"] == "release":
        holds.clear()
        lock.release()
    say(id=request["id"], ok=True)
