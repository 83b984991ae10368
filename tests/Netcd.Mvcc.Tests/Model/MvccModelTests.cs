using Netcd.Mvcc.History;
using Netcd.Mvcc.Persistence;
using Netcd.TestKit;
using Netcd.Wire.Buckets;

namespace Netcd.Mvcc.Tests.Model;

/// <summary>Sends random requests to the store and to a reference model. Responses, history and hashes must agree.</summary>
public sealed class MvccModelTests
{
    private const int RequestsPerRun = 400;

    public static TheoryData<ulong> Seeds => [.. Enumerable.Range(1, 30).Select(seed => (ulong)seed)];

    [Theory, MemberData(nameof(Seeds))]
    public void The_store_matches_its_model(ulong seed)
    {
        var run = new Run(seed);
        for (var i = 0; i < RequestsPerRun; i++)
        {
            run.Step();
        }
    }

    private sealed class Run
    {
        private readonly ulong _seed;
        private readonly SeededRandom _random;
        private readonly RandomMvccRequests _requests;
        private readonly MvccModel _model = new();
        private readonly MvccStore _store = new();
        private readonly Queue<string> _trace = new();

        public Run(ulong seed)
        {
            (_seed, _random) = (seed, new SeededRandom(seed));
            _requests = new RandomMvccRequests(_random);
        }

        public void Step()
        {
            switch (_random.Below(20))
            {
                case 0:
                    var granted = 1 + _random.Below(RandomMvccRequests.Leases);
                    AssertAgree($"grant {granted}", _model.Grant(granted), Text.Of(_store.Grant(granted, ttlSeconds: 60)));
                    break;
                case 1 when _random.OneIn(2):
                    var revoked = 1 + _random.Below(RandomMvccRequests.Leases);
                    AssertAgree($"revoke {revoked}", _model.Revoke(revoked), Text.Of(_store.Revoke(revoked)));
                    break;
                case 2 when _random.OneIn(3):
                    var revision = _model.Current + 1 - _random.Below(20);
                    AssertAgree($"compact {revision}", _model.Compact(revision), Text.Of(_store.Compact(revision)));
                    break;
                case 3:
                    _trace.Enqueue("free memory");
                    _store.ContinueCompaction();
                    break;
                case 4 when _random.OneIn(4):
                    _trace.Enqueue("store and load");
                    _store.Restore(RoundTrip(_store));
                    break;
                case 5:
                    CheckHistory();
                    break;
                case 6:
                    CheckHash(_random.OneIn(2) ? 0 : Math.Max(1, _model.Current - _random.Below(10)));
                    break;
                default:
                    var request = _requests.Next(_model.Current);
                    AssertAgree($"{request}", _model.Apply(request), Text.OfTopLevel(_store.Apply(request)));
                    break;
            }
        }

        private static MvccStore RoundTrip(MvccStore store)
        {
            var (snapshot, loader) = (store.Freeze(), new MvccLoader());
            foreach (var bucket in MvccLoader.Buckets)
            {
                snapshot.Read(bucket, (key, value) => loader.Add(bucket, key, value));
            }

            return loader.Finish();
        }

        private void CheckHistory()
        {
            var (keys, from) = (_requests.NextKeyRange(), Math.Max(0, _model.Current - _random.Below(30)));
            var parts = new List<MvccChange>();
            var next = from;
            while (next <= _model.Current && _store.ReadChanges(keys, next, revisionsMax: 3, withPrevious: true) is { } changes)
            {
                parts.AddRange(changes.Changes);
                next = changes.Next;
            }

            var found = next <= _model.Current ? null : string.Join("; ", parts.Select(Text.Of));
            AssertAgree($"history of {keys} from {from}", _model.History(keys, from) ?? "compacted", found ?? "compacted");
        }

        private void CheckHash(long revision)
        {
            var hash = _store.Hash(revision, out var error);
            if (revision != 0 && revision < _model.Compacted)
            {
                AssertAgree($"hash at {revision}", "Compacted", hash is null ? $"{error}" : "a hash");
                return;
            }

            var all = new Dictionary<(long, long), (byte[] Key, byte[] Value)>();
            _store.Freeze().Read(MvccBuckets.Keys, (key, value) =>
            {
                var change = RevisionKey.Read(key)!.Value;
                all.Add((change.Main, change.Sub), (key.ToArray(), value.ToArray()));
            });
            var expected = ReferenceCrc32C.Compute(
                ["key"u8.ToArray(), .. _model.Hashed(revision).SelectMany(change => (byte[][])[all[change].Key, all[change].Value])]);
            AssertAgree($"hash at {revision}", $"{expected:x8}", $"{hash?.Hash:x8}");
        }

        private void AssertAgree(string operation, string expected, string actual)
        {
            _trace.Enqueue(operation);
            while (_trace.Count > 30)
            {
                _trace.Dequeue();
            }

            Assert.True(
                expected == actual,
                $"Seed {_seed}: after\n  {string.Join("\n  ", _trace)}\nexpected {expected}\nfound    {actual}");
        }
    }
}
