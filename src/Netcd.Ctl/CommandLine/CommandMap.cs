using System.Text;

namespace Netcd.Ctl.CommandLine;

/// <summary>The help of netcdctl under its own name: the commands of both tables by task, with examples of its own.</summary>
/// <param name="commands">netcdctl's own commands are among these, and bring their summaries.</param>
internal sealed class CommandMap(IReadOnlyList<Command> commands)
{
    private const int NameWidth = 16;

    /// <summary>A summary replaces that of etcdctl, which often says only "Lease related commands".</summary>
    public static IReadOnlyList<(string Task, Row[] Rows)> Groups { get; } =
    [
        ("Read and write keys",
        [
            new("put", "write a key"),
            new("get", "read a key or a range *"),
            new("del", "delete a key or a range"),
            new("txn", "compare, then write, in one step"),
            new("watch", "print changes as they happen *"),
            new("lease", "grant, renew and revoke leases, which delete their keys when they expire"),
            new("lock", "hold a lock"),
            new("elect", "campaign in an election, or observe it"),
            new("edit"),
        ]),
        ("Secure a cluster",
        [
            new("cert"),
            new("auth", "turn authentication on or off *"),
            new("user", "manage users and their roles *"),
            new("role", "manage roles and their permissions *"),
        ]),
        ("Run a cluster",
        [
            new("member", "list, add, promote, update and remove members *"),
            new("move-leader", "make another member the leader"),
            new("compaction", "discard the old revisions before a revision"),
            new("alarm", "list and disarm alarms, such as NOSPACE"),
            new("defrag", "shrink the database file of an etcd member; netcd does that by itself"),
            new("downgrade", "lower the cluster version: downgrade validate, then downgrade enable"),
            new("trial"),
        ]),
        ("Find out what is wrong",
        [
            new("doctor"),
            new("endpoint", "show the health *, status or hash of each member"),
            new("top"),
            new("du"),
            new("scrub"),
            new("bench"),
            new("check", "measure throughput or memory under etcd's standard loads"),
        ]),
        ("Back up and restore",
        [
            new("archive"),
            new("diff"),
            new("undo"),
            new("snapshot", "save the v3 data to a file, inspect it, or restore one member from it"),
            new("backup", "copy the data directory of a member, also while it runs"),
            new("restore"),
        ]),
        ("Check and repair a data directory", [new("verify"), new("repair"), new("recover"), new("dump")]),
        ("Copy and move keys",
        [
            new("export"),
            new("import"),
            new("copy"),
            new("make-mirror", "copy a prefix to another cluster and follow it, as etcdctl does"),
            new("migrate"),
        ]),
        ("Use the v2 API",
        [
            new("set", "write a key"),
            new("mk", "create a key that does not exist"),
            new("update", "write a key that exists"),
            new("rm", "delete a key or a directory"),
            new("ls", "list a directory"),
            new("mkdir", "create a directory"),
            new("setdir", "create a directory, or set its TTL"),
            new("updatedir", "set the TTL of a directory that exists"),
            new("rmdir", "delete an empty directory, or a key"),
            new("exec-watch", "run a program for each change"),
            new("cluster-health", "check the health of all members"),
        ]),
        ("About netcdctl",
        [
            new("help", "show the flags of a command, as in: netcdctl help put"),
            new("version", "print the version"),
            new("completion"),
        ]),
    ];

    /// <summary>At least one for each command that etcdctl lacks, without the program's name.</summary>
    public static IReadOnlyList<string> Examples { get; } =
    [
        "edit --api 3 /app/config",
        "cert init --initial-cluster n1=https://10.0.0.1:2380,n2=https://10.0.0.2:2380,n3=https://10.0.0.3:2380",
        "cert add-client alice",
        "cert add-member n2 --initial-cluster n1=https://10.0.0.1:2380,n2=https://10.0.0.2:2380",
        "cert renew",
        "trial begin --endpoints http://10.0.0.1:2379 --backup-url s3://bucket/prod --dry-run",
        "trial report --endpoints http://10.0.0.1:2379",
        "trial end --endpoints http://10.0.0.1:2379",
        "doctor --endpoints http://10.0.0.1:2379",
        "endpoint health",
        "top --sort requests",
        "du --depth 2 /app",
        "scrub --now",
        "bench --api 3 --clients 64",
        "archive status --backup-url s3://bucket/prod",
        "archive list --backup-url s3://bucket/prod",
        "archive changes /app/ --backup-url s3://bucket/prod --since 1h",
        "archive verify --backup-url s3://bucket/prod",
        "archive keep before-upgrade --backup-url s3://bucket/prod",
        "archive delete --backup-url s3://bucket/prod --kept before-upgrade",
        "archive dismiss --backup-url s3://bucket/prod --history NAME",
        "diff /app/ --backup-url s3://bucket/prod --at 1h",
        "diff /registry/ --namespace shop --snapshot undo.db --revision 612",
        "undo /app/ --backup-url s3://bucket/prod --at 10m --dry-run",
        "undo /registry/ --namespace shop --backup-url s3://bucket/prod",
        "undo /registry/ --namespace shop --only deployments/web --snapshot undo.db",
        "restore --backup-url s3://bucket/prod --output-dir new --initial-cluster n1=http://10.0.0.1:2380",
        "verify --data-dir /var/lib/etcd/default",
        "repair --data-dir /var/lib/etcd/default",
        "repair --salvage --data-dir /var/lib/etcd/default",
        "recover --report --data-dir /var/lib/etcd/default",
        "recover --backup-url s3://bucket/prod n1.json n2.json n3.json",
        "dump --data-dir /var/lib/etcd/default",
        "export /app app.json",
        "export /registry/ shop.yaml --namespace shop --manifests --snapshot undo.db",
        "import --dry-run app.json /app",
        "copy /app --to http://10.0.0.9:2379",
        "migrate /app --dry-run",
        "completion bash",
    ];

    /// <summary>Returns the examples of a command, or of a group's commands. The path starts with the program's name.</summary>
    public static IEnumerable<string> ExamplesOf(string path) =>
        Examples.Select(example => $"netcdctl {example}").Where(example => $"{example} ".StartsWith($"{path} ", StringComparison.Ordinal));

    /// <summary>Returns the last line of the help for a command of both APIs. Empty for others, and under the name etcdctl.</summary>
    public static string PointTo(EtcdApi other, string path) =>
        path.Split(' ') is ["netcdctl", var name, ..]
        && Groups.SelectMany(group => group.Rows).Any(row => row.Name == name && row.Summary?.Contains('*') == true)
            ? $"Both APIs have this command. For that of v{(int)other}, run: netcdctl help {name} --api {(int)other}\n"
            : "";

    /// <summary>Formats the page up to the global flags, which differ between the tables.</summary>
    public string Format()
    {
        var page = new StringBuilder(
            """
            netcdctl - the command line for clusters of netcd and etcd

            USAGE:
               netcdctl [global options] command [command options] [arguments...]

            """.ReplaceLineEndings("\n"));
        foreach (var (task, rows) in Groups)
        {
            page.Append($"\n{task.ToUpperInvariant()}:\n");
            foreach (var row in rows)
            {
                page.Append($"   {row.Name,-NameWidth}{row.Summary ?? commands.First(command => command.Name == row.Name).Usage}\n");
                page.AppendJoin("", ExamplesOf($"netcdctl {row.Name}").Select(example => $"   {"",NameWidth}  $ {example}\n"));
            }
        }

        return page.Append("\n* Both APIs have this command, each with its own keys and users. It uses the one that --api or ETCDCTL_API\n")
            .Append("  names, or else the one in which the cluster has keys or users, or else v3.\n\n").ToString();
    }

    /// <summary>A command; without a summary, it has its own.</summary>
    public sealed record Row(string Name, string? Summary = null);
}
