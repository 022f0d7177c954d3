"""A candidate of kazoo's leader election, for `zabcheck run leader-election --subject`."""
import json, os, sys, threading
from kazoo.client import KazooClient, KazooState
from kazoo.exceptions import KazooException

printing = threading.Lock()


def say(**line):
    with printing:
        print(json.dumps(line), flush=True)


zookeeper = KazooClient(os.environ["ZABCHECK_SERVERS"], int(os.environ["ZABCHECK_SESSION_MS"]) / 1000)
stop = threading.Event()  # somebody else may lead from now on
taking_part = threading.Event()


def lead():
    stop.clear()
    say(event="leader", value=True)
    stop.wait()
    say(event="leader", value=False)


def take_part(election):
    while taking_part.is_set():
        try:
            election.run(lead)
        except KazooException:
            pass  # the connection broke, or the session has expired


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
        election = zookeeper.Election(os.environ["ZABCHECK_PATH"], os.environ["ZABCHECK_CLIENT"])
        taking_part.set()
        candidate = threading.Thread(target=take_part, args=[election])
        candidate.start()
    elif request["op"] == "leave":
        taking_part.clear()
        election.cancel()
        stop.set()
        candidate.join()
    say(id=request["id"], ok=True)
