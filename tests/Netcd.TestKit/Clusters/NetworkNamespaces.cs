using System.Globalization;
using System.Net;
using Netcd.TestKit.Processes;

namespace Netcd.TestKit.Clusters;

/// <summary>
/// One network namespace per member, bridged with the test host's <see cref="OwnNetwork"/>. The bridge has a namespace too. Its ports are
/// named after the members.
/// </summary>
public sealed class NetworkNamespaces : IAsyncDisposable
{
    private static readonly string Ip = Installed.Find("ip");
    private const string Bridge = "bridge";
    private const string HostPort = "host";
    private const string MemberLink = "eth0";

    private static readonly Dictionary<string, string> NoEnvironment = [];

    // Unique per run, because namespaces of other runs may exist. Also names the host's link, so at most 15 characters.
    private readonly string _run = string.Create(CultureInfo.InvariantCulture, $"netcd-{Random.Shared.Next(0x1000000):x6}");
    private readonly byte _subnet = (byte)Random.Shared.Next(1, 255);
    private readonly IReadOnlyList<string> _members;

    private NetworkNamespaces(int members) => _members = [.. Enumerable.Range(1, members).Select(number => $"n{number}")];

    private string Switch => $"{_run}-switch";

    /// <summary>Returns why this machine cannot create linked namespaces (permissions, kernel, no <c>ip</c>), or null if it can.</summary>
    public static async Task<string?> UnsupportedReasonAsync()
    {
        if (!File.Exists(Ip))
        {
            return $"no {Ip}";
        }

        await using var trial = new NetworkNamespaces(members: 0);
        string[] commands =
        [
            $"netns add {trial.Switch}",
            $"netns exec {trial.Switch} true",
            $"-n {trial.Switch} link add {Bridge} type bridge",
            $"-n {trial.Switch} link add {HostPort} type veth",
        ];
        foreach (var command in commands)
        {
            if (await TryAsync(command) is { } failure)
            {
                return failure;
            }
        }

        return null;
    }

    /// <summary>Creates the namespaces for members n1, n2, ... Disposing removes them.</summary>
    public static async Task<NetworkNamespaces> CreateAsync(int members)
    {
        Assert.True(OwnNetwork.IsEntered, "This would change the machine's network.");
        var namespaces = new NetworkNamespaces(members);
        try
        {
            await namespaces.BuildAsync();
            return namespaces;
        }
        catch
        {
            await namespaces.DisposeAsync();
            throw;
        }
    }

    /// <summary>The member's listen address, reachable from the host and the other members.</summary>
    public IPAddress AddressOf(string member) => new([10, 211, _subnet, byte.Parse(member[1..], CultureInfo.InvariantCulture)]);

    /// <summary>The command that executes a program in a member's namespace.</summary>
    internal string[] LauncherOf(string member) => [Ip, "netns", "exec", NamespaceOf(member)];

    /// <summary>Sends a request with curl from inside the member's namespace. Returns the body followed by the status.</summary>
    public async Task<string> CurlAsync(ProcessMember member, string target, params string[] arguments)
    {
        string[] curl = [Installed.Find("curl"), "--silent", "--noproxy", "*", "--write-out", "%{http_code}", .. arguments];
        var response = await ChildProcess.RunAsync(
            Ip, ["netns", "exec", NamespaceOf(member.Name), .. curl, $"{member.Options.ClientUrl}{target}"], NoEnvironment);
        return response.Output + response.Errors;
    }

    /// <summary>Takes a member's link down. Packets are dropped in both directions, and no connection is reset.</summary>
    public Task CutAsync(ProcessMember member)
    {
        member.IsCutOff = true;
        return RunAsync($"-n {Switch} link set {member.Name} down");
    }

    /// <summary>Undoes <see cref="CutAsync"/>.</summary>
    public async Task HealAsync(ProcessMember member)
    {
        await RunAsync($"-n {Switch} link set {member.Name} up");
        member.IsCutOff = false;
    }

    public async ValueTask DisposeAsync()
    {
        // Ignore failures: a namespace may not have been created. Deleting a namespace also deletes its links.
        foreach (var name in _members.Select(NamespaceOf).Append(Switch))
        {
            await TryAsync($"netns delete {name}");
        }
    }

    private static async Task RunAsync(string command)
    {
        if (await TryAsync(command) is { } failure)
        {
            throw new IOException(failure);
        }
    }

    // Returns the error, or null on success.
    private static async Task<string?> TryAsync(string command)
    {
        var run = await ChildProcess.RunAsync(Ip, command.Split(' '), NoEnvironment);
        return run.Status == 0 ? null : $"ip {command}: {run.Errors.TrimEnd()}";
    }

    private string NamespaceOf(string member) => $"{_run}-{member}";

    private async Task BuildAsync()
    {
        const int HostNumber = 254;
        await RunAsync($"netns add {Switch}");
        await RunAsync($"-n {Switch} link add {Bridge} type bridge");
        await RunAsync($"-n {Switch} link set {Bridge} up");
        await RunAsync($"link add {_run} type veth peer name {HostPort} netns {Switch}");
        await RunAsync($"address add 10.211.{_subnet}.{HostNumber}/24 dev {_run}");
        await RunAsync($"link set {_run} up");
        await AttachToBridgeAsync(HostPort);
        foreach (var member in _members)
        {
            var name = NamespaceOf(member);
            await RunAsync($"netns add {name}");
            await RunAsync($"-n {Switch} link add {member} type veth peer name {MemberLink} netns {name}");
            await RunAsync($"-n {name} address add {AddressOf(member)}/24 dev {MemberLink}");
            await RunAsync($"-n {name} link set {MemberLink} up");
            await RunAsync($"-n {name} link set lo up");
            await AttachToBridgeAsync(member);
        }
    }

    private async Task AttachToBridgeAsync(string port)
    {
        await RunAsync($"-n {Switch} link set {port} master {Bridge}");
        await RunAsync($"-n {Switch} link set {port} up");
    }
}
