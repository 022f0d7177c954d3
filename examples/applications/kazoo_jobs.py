"""An ordinary kazoo application: three workers take turns at a lock, and its holder writes /jobs/state.

With the second argument "careless", one worker waits only briefly for the lock, and then acts as its holder anyway.
"""
import sys, threading, time
from kazoo.client import KazooClient
from kazoo.exceptions import KazooException, LockTimeout


def work(name, is_careless):
    zookeeper = KazooClient(sys.argv[1])
    zookeeper.start(timeout=60)
    lock = zookeeper.Lock("/jobs/lock", name)
    while True:
        try:
            try:
                lock.acquire(timeout=0.02 if is_careless else 10)
            except LockTimeout:
                if not is_careless:
                    continue
            zookeeper.ensure_path("/jobs/state")
            zookeeper.set("/jobs/state", f"{name} is at work".encode())
            time.sleep(0.1)
            lock.release()
        except KazooException as failure:
            print(repr(failure), file=sys.stderr)


for number in range(3):
    threading.Thread(target=work, args=(f"worker-{number}", number == 0 and "careless" in sys.argv)).start()
