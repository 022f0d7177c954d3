"""A candidate of kazoo's leader election, for `zabcheck run leader-election --program`."""
import json, os, sys, threading
from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException, SessionMovedError
from kazoo.recipe.lock import Lock
from kazoo.retry import KazooRetry


class SyncedLock(Lock):
    """After a lost create, kazoo looks for its znode without a sync (zabcheck reproduce kazoo-lag)."""

    def _find_node(self):
        self.client.sync(self.path)
        return super()._find_node()


printing = threading.Lock()


def say(**line):
    with printing:
        print(json.dumps(line), flush=True)


path = os.environ["ZABCHECK_PATH"]
forever = KazooRetry(max_tries=-1, max_delay=0.5)
zookeeper = KazooClient(os.environ["ZABCHECK_SERVERS"], int(os.environ["ZABCHECK_SESSION_MS"]) / 1000,
                        connection_retry=forever, command_retry=forever.copy())
stop = threading.Event()  # somebody else may lead from now on
taking_part = threading.Event()


def lead():
    # After a disconnection, the session may have ended just after the last reply. If in doubt, queue again.
    if taking_part.is_set() and not stop.is_set():
        say(event="leader", value=True)
        stop.wait()
        say(event="leader", value=False)


def take_part(election):
    while taking_part.is_set():
        stop.clear()
        try:
            election.run(lead)
        except KazooException:
            pass  # the connection broke, or the session has expired
    # kazoo tries only once to delete the znode of a candidate that gives up. If it stays, nobody leads.
    while True:
        try:
            for name in zookeeper.retry(lambda: zookeeper.sync(path) and zookeeper.get_children(path)):
                if name.startswith(election.lock.prefix):
                    zookeeper.retry(zookeeper.delete, f"{path}/{name}", recursive=True)
            return
        except SessionMovedError:
            pass  # kazoo's retry does not cover it


def listen(state):
    if state != KazooState.CONNECTED:
        stop.set()


zookeeper.add_listener(listen)
for line in sys.stdin:
    request = json.loads(line)
    if request["op"] == "start":
        zookeeper.start(timeout=30)
    elif request["op"] == "join":
        # One that was cancelled while it led would give up at once.
        election = zookeeper.Election(path)
        election.lock = SyncedLock(zookeeper, path, os.environ["ZABCHECK_CLIENT"])
        taking_part.set()
        candidate = threading.Thread(target=take_part, args=[election])
        candidate.start()
    elif request["op"] == "leave":
        taking_part.clear()
        election.cancel()
        stop.set()
        candidate.join()
    say(id=request["id"], ok=True)
