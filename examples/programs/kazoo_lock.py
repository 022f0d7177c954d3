"""A client of kazoo's lock, for `zabcheck run lock --program`."""
import json, os, sys, threading
from kazoo.client import KazooClient, KazooState
from kazoo.recipe.lock import Lock
from kazoo.retry import KazooRetry


class SyncedLock(Lock):
    """After a lost create, kazoo looks for its znode without a sync (zabcheck reproduce kazoo-lag)."""

    def _find_node(self):
        self.client.sync(self.path)
        return super()._find_node()


reporting = threading.RLock()
holds = threading.Event()
was_disconnected = threading.Event()


def say(**line):
    with reporting:
        print(json.dumps(line), flush=True)


def listen(state):
    if state == KazooState.CONNECTED:
        return
    with reporting:
        was_disconnected.set()
        if holds.is_set():
            holds.clear()
            say(event="lock", value=False)


def acquire(request):
    while True:
        lock = SyncedLock(zookeeper, os.environ["ZABCHECK_PATH"] + "/lock")
        was_disconnected.clear()
        lock.acquire()
        # The session may have ended just after the last reply. If in doubt, queue again.
        with reporting:
            if not was_disconnected.is_set():
                holds.set()
                say(id=request["id"], ok=True)
                return lock
        lock.release()


forever = KazooRetry(max_tries=-1, max_delay=0.5)
zookeeper = KazooClient(os.environ["ZABCHECK_SERVERS"], int(os.environ["ZABCHECK_SESSION_MS"]) / 1000,
                        connection_retry=forever, command_retry=forever.copy())
zookeeper.add_listener(listen)
for line in sys.stdin:
    request = json.loads(line)
    if request["op"] == "acquire":
        lock = acquire(request)
        continue
    if request["op"] == "start":
        zookeeper.start(timeout=30)
    elif request["op"] == "release":
        holds.clear()
        lock.release()
    say(id=request["id"], ok=True)
