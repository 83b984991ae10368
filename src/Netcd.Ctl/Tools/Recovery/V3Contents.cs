using System.Text;
using System.Text.Json;
using Netcd.Ctl.Output;
using Netcd.Disk.Backend;
using Netcd.Mvcc.Alarms;
using Netcd.Mvcc.Auth;
using Netcd.Mvcc.Persistence;
using Netcd.Server.Backup;

namespace Netcd.Ctl.Tools.Recovery;

/// <summary>A count of the v3 data in a database. Reading it keeps only the key names in memory.</summary>
internal sealed record V3Contents(long Revision, int Keys, int Leases, IReadOnlyList<string> Alarms, V3AuthState Auth)
{
    /// <exception cref="MvccFormatException">A pair is malformed.</exception>
    public static V3Contents Read(IReadOnlyList<BucketSource> buckets) =>
        CountDuring(buckets, static counted => counted.FirstOrDefault(IsOfKeys)?.Read(static (_, _) => { }));

    /// <summary>Counts the keys while a function reads them all, so that the database is read only once.</summary>
    /// <inheritdoc cref="Read"/>
    public static V3Contents CountDuring(IReadOnlyList<BucketSource> buckets, Action<IReadOnlyList<BucketSource>> read)
    {
        var store = StoredBuckets.Load(buckets, MvccLoader.Buckets.Where(name => name != MvccBuckets.Keys));
        var (revision, keys) = (store.CurrentRevision, new HashSet<string>(StringComparer.Ordinal));
        read([.. buckets.Select(bucket => IsOfKeys(bucket) ? Counted(bucket) : bucket)]);
        return new V3Contents(
            revision, keys.Count, store.Leases.Count,
            [.. store.Alarms.List(AlarmKind.None).Select(alarm => alarm.Name).Distinct()], store.Auth);

        BucketSource Counted(BucketSource bucket) => new(bucket.Name, visit => bucket.Read((key, value) =>
        {
            Count(new StoredChange(key, value));
            visit(key, value);
        }));

        void Count(StoredChange change)
        {
            revision = Math.Max(revision, change.Revision);
            if (change.IsTombstone)
            {
                keys.Remove(Encoding.Latin1.GetString(change.Key));
            }
            else if (!change.Key.IsEmpty)
            {
                keys.Add(Encoding.Latin1.GetString(change.Key));
            }
        }
    }

    public override string ToString() =>
        $"{Pluralizer.Of(Keys, "v3 key", "v3 keys")} at revision {Revision}, {Pluralizer.Of(Leases, "lease", "leases")}, "
        + $"{Pluralizer.Of(Auth.Users.Count, "user", "users")} and {Pluralizer.Of(Auth.Roles.Count, "role", "roles")}"
        + (Auth.IsEnabled ? ", with authentication on" : "") + string.Concat(Alarms.Select(alarm => $", with the alarm {alarm}"));

    public void Write(Utf8JsonWriter json)
    {
        json.WriteNumber("revision", Revision);
        json.WriteNumber("v3Keys", Keys);
        json.WriteNumber("leases", Leases);
        json.WriteNumber("users", Auth.Users.Count);
        json.WriteNumber("roles", Auth.Roles.Count);
        json.WriteTexts("alarms", Alarms);
    }

    private static bool IsOfKeys(BucketSource bucket) => bucket.Name == MvccBuckets.Keys;
}
