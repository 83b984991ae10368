using System.Globalization;
using System.Text;
using Netcd.Raft.Log;
using Netcd.Raft.Membership;
using Netcd.Raft.Tests.Cluster;
using Netcd.Wire;

namespace Netcd.Raft.Tests.Scenarios;

/// <summary>
/// Runs the commands of a scenario. The output of a block is what its commands print, then one line for each member whose state changed
/// since the previous block. The README lists the commands.
/// </summary>
internal sealed class ScenarioRunner
{
    private readonly Dictionary<MemberId, string> _lastDescriptions = [];
    private readonly List<string> _output = [];
    private RaftCluster? _cluster;

    private RaftCluster Cluster => _cluster ?? throw new InvalidOperationException("a scenario begins with 'cluster'");

    public IReadOnlyList<string> Run(IEnumerable<string> commands)
    {
        _output.Clear();
        foreach (var command in commands)
        {
            try
            {
                Run(command.Split(' ', StringSplitOptions.RemoveEmptyEntries));
            }
            catch (InvalidOperationException failure) when (failure is InvariantViolatedException or LogConflictException)
            {
                _output.Add($"stopped: {failure.Message}"); // A member may stop on invalid input.
            }
        }

        DescribeChanged();
        return [.. _output];
    }

    private void Run(string[] words)
    {
        var arguments = words[1..];
        switch (words[0])
        {
            case "cluster":
                _cluster = NewCluster(arguments);
                _lastDescriptions.Clear();
                break;
            case "log":
                StartWithLog(arguments);
                break;
            case "join":
                Cluster.Join(Number(arguments[0]));
                break;
            case "crash":
                Member(arguments[0]).Crash();
                break;
            case "restart":
                Member(arguments[0]).Start();
                break;
            case "hold-disk":
                Member(arguments[0]).HoldDisk();
                break;
            case "release-disk":
                Member(arguments[0]).ReleaseDisk();
                break;
            case "refuse-changes":
                Member(arguments[0]).RefusesConfChanges = true;
                break;
            case "snapshot":
                Member(arguments[0]).TakeSnapshot(keptCount: arguments.Length > 1 ? Number(arguments[1]) : 0);
                break;
            case "show":
                Show(arguments);
                break;
            default:
                if (!TryCallNode(words[0], arguments) && !TryNetwork(words[0], arguments))
                {
                    throw new InvalidOperationException($"no command '{words[0]}'");
                }

                break;
        }
    }

    /// <summary>Runs a command that calls one member's node. Returns false for any other command.</summary>
    private bool TryCallNode(string command, string[] arguments)
    {
        switch (command)
        {
            case "campaign":
                Cluster.Campaign(Number(arguments[0]));
                return true;
            case "propose":
                foreach (var data in arguments[1..])
                {
                    PrintUnless(Cluster.Propose(Number(arguments[0]), data), $"{data}: no leader known");
                }

                return true;
            case "add":
                Change(arguments, ConfChangeType.AddMember);
                return true;
            case "learner":
                Change(arguments, ConfChangeType.AddLearner);
                return true;
            case "remove":
                Change(arguments, ConfChangeType.RemoveMember);
                return true;
            case "transfer":
                Member(arguments[0]).Do(node => node.TransferLeadership(Id(arguments[1])));
                return true;
            case "read":
                Member(arguments[0]).Do(node => node.ReadIndex(Encoding.UTF8.GetBytes(arguments[1])));
                return true;
            case "unreachable":
                Member(arguments[0]).Do(node => node.ReportUnreachable(Id(arguments[1])));
                return true;
            case "tick":
                Tick(arguments[0], count: arguments.Length > 1 ? (int)Number(arguments[1]) : 1);
                return true;
            default:
                return false;
        }
    }

    /// <summary>Runs a command that acts on the network. Returns false for any other command.</summary>
    private bool TryNetwork(string command, string[] arguments)
    {
        var pattern = () => new MessagePattern(arguments);
        switch (command)
        {
            case "run":
                Cluster.TickAll((int)Number(arguments[0]));
                return true;
            case "settle":
                Cluster.Settle();
                return true;
            case "deliver":
                ForEach(pattern(), "", envelope => Cluster.Deliver(envelope));
                return true;
            case "copy":
                ForEach(pattern(), "", envelope => Cluster.DeliverCopy(envelope));
                return true;
            case "drop":
                ForEach(pattern(), " dropped", envelope =>
                {
                    Cluster.Drop(envelope);
                    return true;
                });
                return true;
            case "partition":
                Cluster.Network.Partition([.. string.Join(' ', arguments).Split('|').Select(Group)]);
                return true;
            case "cut":
                var ends = arguments[0].Split("->");
                Cluster.Network.Cut(Id(ends[0]), Id(ends[1]));
                return true;
            case "heal":
                Cluster.Network.Heal();
                return true;
            default:
                return false;
        }
    }

    private void Show(string[] arguments)
    {
        switch (arguments[0])
        {
            case "log":
                var disk = Member(arguments[1]).Disk;
                PrintUnless(disk.Snapshot.Id == EntryId.Zero, $"{arguments[1]}: snapshot {disk.Snapshot.Id}");
                var entries = string.Join(", ", disk.Entries.Select(Describe.Entry));
                PrintUnless(entries.Length == 0, $"{arguments[1]}: {entries}");
                break;
            case "applied":
                var applied = Member(arguments[1]).AppliedEntries.Select(Describe.Entry);
                _output.Add($"{arguments[1]}: {string.Join(", ", applied)}");
                break;
            case "members":
                _output.Add($"{arguments[1]}: {Describe.Configuration(Member(arguments[1]).Node.Configuration)}");
                break;
            case "progress":
                _output.AddRange(Member(arguments[1]).Node.Progress().Select(Describe.Progress));
                break;
            case "reads":
                _output.AddRange(Member(arguments[1]).Reads.Select(read => $"{Describe.Text(read.Context)}: {read.Index}"));
                break;
            case "network":
                _output.AddRange(Cluster.Network.InFlight.Select(envelope => Describe.Message(envelope.Message)));
                break;
            default:
                throw new InvalidOperationException($"no 'show {arguments[0]}'");
        }
    }

    private static RaftCluster NewCluster(string[] arguments)
    {
        var count = (int)Number(arguments[0]);
        return RaftCluster.Of(count, new RaftClusterOptions
        {
            Dialect = arguments.Contains("etcd-2.3") ? Dialect.Etcd23 : Dialect.Etcd34,
            HasBootstrapEntries = arguments.Contains("founded"),
            PreVotes = _ => arguments.Contains("pre-vote"),
            AppendBytesMax = arguments.Contains("one-entry") ? 0 : RaftClusterOptions.Etcd34.AppendBytesMax,
        });
    }

    /// <summary>
    /// Handles <c>log 2 1 1 3 commit=1</c>: member 2 starts with entries of terms 1, 1 and 3. Its term defaults to that of the last
    /// entry.
    /// </summary>
    private void StartWithLog(string[] arguments)
    {
        var terms = arguments[1..].Where(word => !word.Contains('=')).Select(Number).ToArray();
        var named = arguments.Where(word => word.Contains('=')).Select(word => word.Split('='))
            .ToDictionary(pair => pair[0], pair => Number(pair[1]));
        var state = new HardState(
            named.GetValueOrDefault("term", terms.LastOrDefault()),
            new MemberId(named.GetValueOrDefault("vote")),
            named.GetValueOrDefault("commit"));
        Cluster.Start(Id(arguments[0]), state, LogBuilder.OfTerms(terms));
    }

    private void Change(string[] arguments, ConfChangeType type)
    {
        var isAccepted = Cluster.ProposeConfChange(Number(arguments[0]), type, Number(arguments[1]));
        PrintUnless(isAccepted, $"{type} {arguments[1]}: not proposed");
    }

    private void Tick(string target, int count)
    {
        foreach (var member in target == "all" ? [.. Cluster.Running] : new List<RaftMember> { Member(target) })
        {
            Cluster.Tick(member.Id.Value, count);
        }
    }

    /// <summary>Handles and prints the matching messages that are in flight now, but not those that they trigger.</summary>
    private void ForEach(MessagePattern pattern, string note, Func<Envelope, bool> handle)
    {
        foreach (var envelope in Cluster.Network.InFlight.Where(envelope => pattern.Matches(envelope.Message)).ToList())
        {
            var isHandled = handle(envelope);
            _output.Add(Describe.Message(envelope.Message) + (isHandled ? note : " lost"));
        }
    }

    private void DescribeChanged()
    {
        foreach (var member in Cluster.Members)
        {
            var description = Describe.Member(member);
            if (_lastDescriptions.GetValueOrDefault(member.Id) != description)
            {
                _lastDescriptions[member.Id] = description;
                _output.Add(description);
            }
        }
    }

    private void PrintUnless(bool omit, string line)
    {
        if (!omit)
        {
            _output.Add(line);
        }
    }

    private RaftMember Member(string id) => Cluster[Id(id)];

    private static IReadOnlyCollection<MemberId> Group(string members) =>
        [.. members.Split(' ', StringSplitOptions.RemoveEmptyEntries).Select(Id)];

    private static MemberId Id(string id) => new(Number(id));

    private static ulong Number(string word) => ulong.Parse(word, CultureInfo.InvariantCulture);
}
