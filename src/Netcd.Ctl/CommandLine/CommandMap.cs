using System.Text;

namespace Netcd.Ctl.CommandLine;

/// <summary>The help of netcdctl under its own name: the commands of both tables by task, with examples of its own.</summary>
/// <param name="program">Returns the commands of both tables. netcdctl's own bring their summaries.</param>
internal sealed class CommandMap(Func<Command> program)
{
    /// <summary>The topic of the help that lists every command.</summary>
    public const string All = "all";

    private const int NameWidth = 16;
    private const string V2Task = "Use the v2 API";

    private const string Heading = """
        netcdctl - the command line for clusters of netcd and etcd

        USAGE:
           netcdctl COMMAND [arguments] [options]

        """;

    private const string ApiRule = """

        * Both APIs have this command, each with its own keys and users. It uses the one that --api or ETCDCTL_API
          names, or else the one in which the cluster has keys or users, or else v3.


        """;

    private const string FurtherHelp = """

        MORE HELP:
           netcdctl help COMMAND   its arguments, flags and examples
           netcdctl help all       all commands and global options
           netcdctl help --api 2   the commands of the v2 API, such as set and mkdir

        """;

    public static string Version => typeof(CommandMap).Assembly.GetName().Version?.ToString(fieldCount: 3) ?? "";

    /// <summary>A summary replaces that of etcdctl, which often says only "Lease related commands".</summary>
    public static IReadOnlyList<(string Task, Row[] Rows)> Groups { get; } =
    [
        ("Read and write keys",
        [
            new("get", "read a key or a range *") { IsCommon = true },
            new("put", "write a key, with --ttl for a limited time") { IsCommon = true },
            new("ls", "list the keys below a path, also as a tree *") { IsCommon = true },
            new("del", "delete a key or a range") { IsCommon = true },
            new("watch", "print changes as they happen *") { IsCommon = true },
            new("edit") { IsCommon = true },
            new("txn", "compare, then write, in one step"),
            new("lease", "grant, renew and revoke leases, which delete their keys when they expire"),
            new("lock", "hold a lock") { IsCommon = true },
            new("elect", "campaign in an election, or observe it"),
        ]),
        ("See and undo changes of keys or Kubernetes objects", [new("diff") { IsCommon = true }, new("undo") { IsCommon = true }]),
        ("Back up and restore",
        [
            new("archive", "the continuous backup: its status, the changes in it, kept points") { IsCommon = true },
            new("restore") { IsCommon = true },
            new("snapshot", "save the v3 data to a file, inspect it, or restore one member from it") { IsCommon = true },
            new("backup", "copy the data directory of a member, also while it runs"),
        ]),
        ("Find out what is wrong",
        [
            new("doctor") { IsCommon = true },
            new("endpoint", "show the health *, status or hash of each member") { IsCommon = true },
            new("top") { IsCommon = true },
            new("du") { IsCommon = true },
            new("scrub"),
            new("bench"),
            new("check", "measure throughput or memory under etcd's standard loads"),
        ]),
        ("Run and secure a cluster",
        [
            new("member", "list, add, promote, update and remove members *") { IsCommon = true },
            new("cert") { IsCommon = true },
            new("user", "manage users and their roles *") { IsCommon = true },
            new("role", "manage roles and their permissions *"),
            new("auth", "turn authentication on or off *"),
            new("move-leader", "make another member the leader"),
            new("compaction", "discard the old revisions before a revision"),
            new("alarm", "list and disarm alarms, such as NOSPACE"),
            new("defrag", "shrink the database file of an etcd member; netcd does that by itself"),
            new("downgrade", "lower the cluster version: downgrade validate, then downgrade enable"),
            new("trial"),
        ]),
        ("Copy and move keys",
        [
            new("export") { IsCommon = true },
            new("import") { IsCommon = true },
            new("copy"),
            new("make-mirror", "copy a prefix to another cluster and follow it, as etcdctl does"),
            new("migrate"),
        ]),
        ("Check and repair a data directory", [new("verify"), new("repair"), new("recover"), new("dump")]),
        (V2Task,
        [
            new("set", "write a key"),
            new("mk", "create a key that does not exist"),
            new("update", "write a key that exists"),
            new("rm", "delete a key or a directory"),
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
            new("completion", "print a shell completion script"),
        ]),
    ];

    /// <summary>The global options that every command takes, by the names that the manual uses.</summary>
    public static IReadOnlyList<CommandFlag> Options { get; } =
    [
        new(FlagKind.Text, "endpoints", "the members' client `URLs`, separated by commas", "127.0.0.1:2379"),
        new(FlagKind.Text, "cacert", "the `file` with the cluster's CA"),
        new(FlagKind.Text, "cert", "the `file` with the client certificate"),
        new(FlagKind.Text, "key", "the `file` with its key"),
        new(FlagKind.Text, "user", "log in with this `name`; the password is asked for, or follows a colon"),
        new(FlagKind.Text, "password-file", "read the password from this `file`"),
        new(FlagKind.Text, "write-out, w", "the output `format`: simple or json; for some commands also table or yaml")
        {
            Choices = ["simple", "json", "table", "fields", "protobuf", "yaml"],
        },
        new(FlagKind.Duration, "command-timeout", "how much `time` a short command may take", "5s"),
        new(FlagKind.Text, "api", "2 or 3: the `API` whose keys are meant, by default the one that the cluster uses")
        {
            Choices = ["2", "3"],
        },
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
        "archive changes --namespace shop --since 14:00",
        "archive verify --backup-url s3://bucket/prod",
        "archive keep before-upgrade --backup-url s3://bucket/prod",
        "archive delete --backup-url s3://bucket/prod --kept before-upgrade",
        "archive dismiss --backup-url s3://bucket/prod --history NAME",
        "diff /app/ --backup-url s3://bucket/prod --at 1h",
        "diff --namespace shop --only deploy/web --at 14:00",
        "diff monday.db tuesday.db",
        "undo /app/ --backup-url s3://bucket/prod --at 10m --dry-run",
        "undo --namespace shop --backup-url s3://bucket/prod",
        "undo --namespace shop --only deploy/web --snapshot undo.db",
        "restore --backup-url s3://bucket/prod --output-dir new --initial-cluster n1=http://10.0.0.1:2380",
        "verify --data-dir /var/lib/etcd/default",
        "repair --data-dir /var/lib/etcd/default",
        "repair --salvage --data-dir /var/lib/etcd/default",
        "recover --report --data-dir /var/lib/etcd/default",
        "recover --backup-url s3://bucket/prod n1.json n2.json n3.json",
        "dump --data-dir /var/lib/etcd/default",
        "export /app app.json",
        "export shop.yaml --namespace shop --manifests --snapshot undo.db",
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

    /// <summary>Returns a command with the subcommands and flags that either table has for it.</summary>
    public Command Find(CommandPath path) =>
        path.Chain.Skip(1).Aggregate(program(), (group, command) => group.Subcommands.First(inner => inner.Name == command.Name));

    /// <summary>Formats the first screen, or the page with all commands, their examples and the other global options of v3.</summary>
    public string Format(bool showsAll, IEnumerable<CommandFlag> v3Options) => showsAll
        ? FormatRows(static (_, _) => true, hasExamples: true) + ApiRule + HelpPages.GlobalOptions(Options)
            + "\nFURTHER " + HelpPages.GlobalOptions(v3Options.ExceptBy(Options.Select(NameOf), NameOf)).Replace(":\n", " OF V3:\n")
        : FormatRows(static (_, row) => row.IsCommon, hasExamples: false).Replace(" *", "") + $"\n{HelpPages.GlobalOptions(Options)}"
            + FurtherHelp;

    public string FormatV2(IEnumerable<CommandFlag> options) =>
        FormatRows(static (task, row) => task == V2Task || row.Summary?.Contains('*') == true, hasExamples: false) + ApiRule
        + HelpPages.GlobalOptions(options);

    private static string NameOf(CommandFlag flag) => flag.Name;

    private string FormatRows(Func<string, Row, bool> isShown, bool hasExamples)
    {
        var (page, commands) = (new StringBuilder(Heading), program().Subcommands);
        foreach (var (task, all) in Groups)
        {
            var rows = Array.FindAll(all, row => isShown(task, row));
            page.Append(rows is [] ? "" : $"\n{task.ToUpperInvariant()}:\n");
            foreach (var row in rows)
            {
                page.Append($"   {row.Name,-NameWidth}{row.Summary ?? commands.First(command => command.Name == row.Name).Usage}\n");
                var examples = hasExamples ? ExamplesOf($"netcdctl {row.Name}") : [];
                page.AppendJoin("", examples.Select(example => $"   {"",NameWidth}  $ {example}\n"));
            }
        }

        return page.ToString();
    }

    /// <summary>A command; without a summary, it has its own.</summary>
    public sealed record Row(string Name, string? Summary = null)
    {
        /// <summary>Whether the first screen shows it.</summary>
        public bool IsCommon { get; init; }
    }
}
