"""Uses a server the way programs with Debian's python3-etcd3 do. The client port is in NETCD_PORT."""

import hashlib
import io
import os
import queue
import unittest

import etcd3
import grpc

PATIENCE = 30


def client():
    password = os.environ.get("NETCD_ROOT_PASSWORD")
    login = {"user": "root", "password": password, "ca_cert": os.environ["NETCD_CA_FILE"]} if password else {}
    return etcd3.client(host="127.0.0.1", port=int(os.environ["NETCD_PORT"]), timeout=PATIENCE, **login)


class WithClient(unittest.TestCase):
    def setUp(self):
        self.client = client()

    def values(self, answers):
        return [value for value, _ in answers]


class Keys(WithClient):
    def test_put_and_get(self):
        self.assertFalse(self.client.put("/k/a", "1", prev_kv=True).HasField("prev_kv"))
        self.assertEqual(b"1", self.client.put("/k/a", "2", prev_kv=True).prev_kv.value)
        value, about = self.client.get("/k/a")
        self.assertEqual((b"2", b"/k/a", 2), (value, about.key, about.version))
        self.assertEqual(about.create_revision + 1, about.mod_revision)
        self.assertGreaterEqual(about.response_header.revision, about.mod_revision)
        self.assertEqual(b"2", self.client.get("/k/a", serializable=True)[0])
        self.assertEqual((None, None), self.client.get("/k/absent"))

    def test_any_bytes(self):
        self.client.put("/k/ünï/日本", bytes(range(256)))
        self.assertEqual(bytes(range(256)), self.client.get("/k/ünï/日本")[0])

    def test_delete(self):
        self.client.put("/d/a", "1")
        self.assertEqual([b"1"], [old.value for old in self.client.delete("/d/a", prev_kv=True, return_response=True).prev_kvs])
        self.assertFalse(self.client.delete("/d/a"))
        for name in ("b", "c"):
            self.client.put("/d/" + name, name)
        self.assertEqual(2, self.client.delete_prefix("/d/").deleted)

    def test_prefixes_and_sorted_ranges(self):
        for name, value in (("b", "1"), ("a", "3"), ("c", "2")):
            self.client.put("/r/" + name, value)
        self.client.put("/r/a", "3")
        self.client.put("/r0", "outside")
        self.assertEqual([b"3", b"1", b"2"], self.values(self.client.get_prefix("/r/")))
        self.assertEqual([b"2", b"1", b"3"], self.values(self.client.get_prefix("/r/", sort_order="descend")))
        self.assertEqual(
            [b"1", b"2", b"3"], self.values(self.client.get_prefix("/r/", sort_order="ascend", sort_target="value")))
        self.assertEqual(b"3", self.values(self.client.get_prefix("/r/", sort_order="descend", sort_target="version"))[0])
        self.assertEqual(
            [b"1", b"2", b"3"], self.values(self.client.get_prefix("/r/", sort_order="ascend", sort_target="mod"))[:3])
        self.assertEqual([b"3", b"1"], self.values(self.client.get_range("/r/a", "/r/c")))
        self.assertEqual([b"", b"", b""], self.values(self.client.get_prefix("/r/", keys_only=True)))
        self.assertLess({b"/r/a", b"/r0"}, {about.key for _, about in self.client.get_all()})

    def test_compaction(self):
        revision = self.client.put("/c/a", "1").header.revision
        self.client.put("/c/a", "2")
        self.client.compact(revision + 1, physical=True)
        with self.assertRaises(grpc.RpcError) as refused:
            self.client.compact(revision)
        self.assertEqual("etcdserver: mvcc: required revision has been compacted", refused.exception.details())
        events, cancel = self.client.watch("/c/a", start_revision=revision)
        with self.assertRaises(etcd3.exceptions.RevisionCompactedError) as compacted:
            next(events)
        self.assertEqual(revision + 1, compacted.exception.compacted_revision)
        cancel()


class Transactions(WithClient):
    def test_each_comparison(self):
        of = self.client.transactions
        revision = self.client.put("/t/a", "1").header.revision
        for comparison, holds in (
            (of.value("/t/a") == "1", True),
            (of.value("/t/a") > "1", False),
            (of.version("/t/a") < 2, True),
            (of.create("/t/a") == revision, True),
            (of.mod("/t/a") != revision, False),
            (of.version("/t/absent") == 0, True),
        ):
            self.assertEqual((holds, []), self.client.transaction(compare=[comparison], success=[], failure=[]), comparison)

    def test_operations(self):
        of = self.client.transactions
        self.client.put("/t/c", "1")
        succeeded, answers = self.client.transaction(
            compare=[of.version("/t/b") == 0],
            success=[
                of.put("/t/b", "2"),
                of.get("/t/b"),
                of.txn(compare=[of.value("/t/c") == "1"], success=[of.delete("/t/c", prev_kv=True)], failure=[]),
            ],
            failure=[])
        self.assertTrue(succeeded)
        self.assertEqual([b"2"], self.values(answers[1]))
        self.assertTrue(answers[2].response_txn.succeeded)
        self.assertEqual(b"1", answers[2].response_txn.responses[0].response_delete_range.prev_kvs[0].value)
        self.assertIsNone(self.client.get("/t/c")[0])

    def test_put_if_absent_and_replace(self):
        self.assertTrue(self.client.put_if_not_exists("/t/d", "1"))
        self.assertFalse(self.client.put_if_not_exists("/t/d", "2"))
        self.assertTrue(self.client.replace("/t/d", "1", "2"))
        self.assertFalse(self.client.replace("/t/d", "1", "3"))
        self.assertEqual(b"2", self.client.get("/t/d")[0])


class Leases(WithClient):
    def test_life(self):
        lease = self.client.lease(600)
        self.client.put("/l/a", "1", lease=lease)
        self.assertEqual(lease.id, self.client.get("/l/a")[1].lease_id)
        self.assertEqual([(lease.id, 600)], [(answer.ID, answer.TTL) for answer in lease.refresh()])
        self.assertEqual(600, lease.granted_ttl)
        self.assertIn(lease.remaining_ttl, range(570, 601))
        self.assertEqual([b"/l/a"], list(lease.keys))
        lease.revoke()
        self.assertIsNone(self.client.get("/l/a")[0])
        self.assertEqual(-1, lease.remaining_ttl)
        self.assertEqual([0], [answer.TTL for answer in lease.refresh()])

    def test_own_id(self):
        self.assertEqual(4711, self.client.lease(600, lease_id=4711).id)
        with self.assertRaises(etcd3.exceptions.PreconditionFailedError):
            self.client.lease(600, lease_id=4711)

    def test_end(self):
        events, cancel = self.client.watch("/l/b")
        self.client.put("/l/b", "1", lease=self.client.lease(1))
        self.assertIsInstance(next(events), etcd3.events.PutEvent)
        self.assertIsInstance(next(events), etcd3.events.DeleteEvent)
        cancel()


class Watches(WithClient):
    def test_callback(self):
        seen = queue.Queue()
        watch = self.client.add_watch_prefix_callback("/w/a/", seen.put, prev_kv=True)
        for value in ("1", "2"):
            self.client.put("/w/a/x", value)
        self.client.delete("/w/a/x")
        events = [event for _ in range(3) for event in seen.get(timeout=PATIENCE).events]
        self.assertEqual([(b"1", b""), (b"2", b"1"), (b"", b"2")], [(event.value, event.prev_value) for event in events])

        # What the next watch is told comes after all that the first would have been told.
        self.client.cancel_watch(watch)
        events, cancel = self.client.watch("/w/a/x")
        self.client.put("/w/a/x", "3")
        self.assertEqual(b"3", next(events).value)
        self.assertTrue(seen.empty())
        cancel()

    def test_iterator_from_a_revision(self):
        revision = self.client.put("/w/b", "0").header.revision
        values = [str(value).encode() for value in range(1, 50)]
        for value in values[:25]:
            self.client.put("/w/b", value)
        events, cancel = self.client.watch("/w/b", start_revision=revision + 1)
        for value in values[25:]:
            self.client.put("/w/b", value)
        self.assertEqual(values, [next(events).value for _ in values])
        cancel()

    def test_once(self):
        with self.assertRaises(etcd3.exceptions.WatchTimedOut):
            self.client.watch_once("/w/never", timeout=0.1)


class Locks(WithClient):
    # Debian's package cannot wait for a lock: it gives a function to python3-tenacity that is called otherwise now.
    def test_one_holder(self):
        first, second = self.client.lock("one", ttl=60), client().lock("one", ttl=60)
        self.assertTrue(first.acquire())
        self.assertEqual(60, first.refresh()[0].TTL)
        self.assertFalse(second.acquire(timeout=0))
        self.assertEqual((True, False), (first.is_acquired(), second.is_acquired()))
        self.assertFalse(second.release())
        self.assertTrue(first.release())
        with second:
            self.assertEqual((False, True), (first.is_acquired(), second.is_acquired()))
        self.assertFalse(second.is_acquired())

    def test_end_of_its_lease(self):
        lock = self.client.lock("two", ttl=60)
        self.assertTrue(lock.acquire())
        lock.lease.revoke()
        self.assertFalse(lock.is_acquired())


class Cluster(WithClient):
    def test_members(self):
        own, = self.client.members
        self.assertEqual([os.environ["NETCD_ADVERTISED_URL"]], list(own.client_urls))
        self.assertEqual([], list(own.active_alarms))
        own.update(own.peer_urls)
        status = self.client.status()
        self.assertRegex(status.version, r"^3\.[45]\.")
        self.assertEqual(own.id, status.leader.id)
        self.assertGreater(status.db_size, 0)

    def test_alarms(self):
        self.assertEqual(1, len(self.client.create_alarm()))
        with self.assertRaises(grpc.RpcError) as refused:
            self.client.put("/a", "1")
        self.assertEqual("etcdserver: mvcc: database space exceeded", refused.exception.details())
        self.client.disarm_alarm()
        self.client.put("/a", "1")

    def test_snapshot(self):
        self.client.put("/s", "in the snapshot")
        self.client.defragment()
        if self.client.metadata is None:  # The library sends no token with this call.
            self.assertGreater(self.client.hash(), 0)
        file = io.BytesIO()
        self.client.snapshot(file)
        data, digest = file.getvalue()[:-32], file.getvalue()[-32:]
        self.assertEqual(hashlib.sha256(data).digest(), digest)
        self.assertIn(b"in the snapshot", data)


if __name__ == "__main__":
    unittest.main(verbosity=2)
