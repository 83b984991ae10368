using Netcd.Configuration;
using Netcd.Flags;

namespace Netcd.Agent;

/// <summary>The flags of <c>netcd backup-agent</c>: etcdctl's for the connection, and a member's for the backup and the log.</summary>
internal static class AgentFlags
{
    private const string Time = "a time such as 5s or 24h";

    public static readonly Flag<string> Endpoints = new(
        "endpoints", "127.0.0.1:2379", FlagReaders.Text, "Client URLs of the members, separated by commas. The agent uses one at a time.")
    {
        Accumulates = true,
    };

    public static readonly Flag<string> CaCert = new("cacert", "", FlagReaders.Text, "CA certificates that verify the members.");

    public static readonly Flag<string> Cert =
        new("cert", "", FlagReaders.Text, "Client certificate. It is read again for each connection.");

    public static readonly Flag<string> Key = new("key", "", FlagReaders.Text, "Key of the client certificate.");

    public static readonly Flag<bool> InsecureTransport = new(
        "insecure-transport", "true", FlagReaders.Boolean, "Use no TLS for an endpoint without a scheme, unless a TLS flag is set.");

    public static readonly Flag<bool> SkipsVerification = new(
        "insecure-skip-tls-verify", "false", FlagReaders.Boolean, "Accept any certificate of a member. Only for tests.");

    public static readonly Flag<string> User = new("user", "", FlagReaders.Text, "User with the role root, as name or name:password.")
    {
        IsSecret = true,
    };

    public static readonly Flag<string> Password = new("password", "", FlagReaders.Text, "Password of --user.") { IsSecret = true };

    public static readonly Flag<string> PasswordFile = new(
        "password-file", "", FlagReaders.Text, "File whose first line is the password of --user. It is read again for each connection.");

    public static readonly Flag<string> Token = new(
        "auth-jwt-token", "", FlagReaders.Text, "Token instead of --user. The backup stops when the token expires.")
    {
        IsSecret = true,
    };

    public static readonly Flag<TimeSpan> DialTimeout = V3FlagReaders.Late(
        "dial-timeout", "2s", ReadTime, Time, "How long a member may take to accept a connection.");

    public static readonly Flag<TimeSpan> CommandTimeout = V3FlagReaders.Late(
        "command-timeout", "5s", ReadTime, Time, "How long a member may take to respond, before the agent tries the next.");

    public static readonly Flag<string> DataDir = new(
        "data-dir", "", FlagReaders.Text, "Folder for the agent's working files. It needs three times etcd's database, plus 1 GB.");

    public static readonly Flag<TimeSpan> SnapshotInterval = V3FlagReaders.Late(
        "snapshot-interval", "24h", ReadTime, Time, "Time between the snapshots that check the keys and the users.");

    public static readonly Flag<HostUrlList> MetricsUrls = new(
        "listen-metrics-urls", "", HostUrlList.ReadOptional, "http URLs that serve /health, /livez and /metrics.");

    /// <summary>Those that <c>ETCDCTL_*</c> variables set too.</summary>
    public static IReadOnlyList<Flag> OfEtcdctl { get; } =
    [
        Endpoints, CaCert, Cert, Key, InsecureTransport, SkipsVerification, User, Password, PasswordFile, Token, DialTimeout,
        CommandTimeout,
    ];

    /// <summary>Those that <c>ETCD_*</c> variables set too. The data directory and the ports in such variables are etcd's own.</summary>
    public static IReadOnlyList<Flag> OfMember { get; } =
    [
        .. BackupFlags.All, EtcdFlags.LogLevel, EtcdFlags.LogOutputs, EtcdFlags.Logger, LogFlags.Format, LogFlags.Rotates,
        LogFlags.RotationConfig,
    ];

    /// <summary>Those without a variable.</summary>
    public static IReadOnlyList<Flag> Own { get; } = [DataDir, SnapshotInterval, MetricsUrls];

    public static IReadOnlyList<Flag> All { get; } = [.. OfEtcdctl, .. OfMember, .. Own];

    /// <summary>Returns the values, and one line for each problem.</summary>
    public static (FlagValues Flags, string[] Problems) Read(ParsedArguments arguments, IReadOnlyDictionary<string, string> variables)
    {
        var member = EnvironmentReader.Read(OfMember, arguments, variables);
        var etcdctl = new EtcdctlVariables(variables);
        var flags = new FlagValues(arguments, member, etcdctl);
        return (flags,
        [
            .. arguments.Problems.Select(
                static problem => problem.Replace("netcd --help", "netcd backup-agent --help", StringComparison.Ordinal)),
            .. member.Problems, .. etcdctl.FindProblems(), .. FindProblems(flags),
        ]);
    }

    private static IEnumerable<string> FindProblems(FlagValues flags)
    {
        (bool IsWrong, string Problem)[] rules =
        [
            (!flags.IsSet(BackupFlags.Url) || (flags.IsValid(BackupFlags.Url) && BackupFlags.UrlOf(flags).Length == 0),
                $"{BackupFlags.Url} is missing (give a directory, s3://bucket/prefix or azblob://container/prefix)"),
            (flags.IsValid(DataDir) && flags.Get(DataDir).Length == 0,
                $"{DataDir} is missing (give a folder for the agent's working files)"),
            ((flags.Get(Cert).Length > 0) != (flags.Get(Key).Length > 0), $"{flags.NameOf(Cert)} and {flags.NameOf(Key)} need each other"),
            (flags.Get(User).Length == 0 && HasPassword(), $"a password is set without {User} (give both or neither)"),
            (flags.Get(User).Length > 0 && !HasPassword() && !flags.Get(User).Contains(':', StringComparison.Ordinal),
                $"{flags.NameOf(User)} has no password, and the agent cannot ask for one (give {PasswordFile} or {Password})"),
            (flags.Get(Token).Length > 0 && flags.Get(User).Length > 0,
                $"{flags.NameOf(Token)} and {flags.NameOf(User)} exclude each other"),
            (flags.Get(Token).AsSpan().ContainsAnyExceptInRange(' ', '~'), $"{flags.NameOf(Token)} is not printable ASCII"),
            (flags.Get(MetricsUrls).Urls.Any(static url => url.IsSecure), $"{MetricsUrls} takes only http URLs in the agent"),
        ];
        return
        [
            .. rules.Where(static rule => rule.IsWrong).Select(static rule => rule.Problem),
            .. flags.Get(BackupFlags.Url).Length > 0 ? BackupFlags.Problems(flags) : [],
            .. flags.LateProblems(DialTimeout, CommandTimeout, SnapshotInterval), .. LogFlags.Problems(flags),
        ];

        bool HasPassword() => flags.Get(Password).Length > 0 || flags.Get(PasswordFile).Length > 0;
    }

    private static TimeSpan? ReadTime(string text) => V3FlagReaders.Duration(text) is { Ticks: > 0 } time ? time : null;

    private sealed class EtcdctlVariables : FlagSource
    {
        public EtcdctlVariables(IReadOnlyDictionary<string, string> variables)
        {
            foreach (var flag in OfEtcdctl)
            {
                if (variables.GetValueOrDefault(NameOf(flag)) is { Length: > 0 } text)
                {
                    Values[flag] = text;
                }
            }
        }

        public IEnumerable<string> FindProblems() =>
            from pair in Values
            let problem = pair.Key.Validate(pair.Value)
            where problem is not null
            select $"invalid value for {NameOf(pair.Key)}: {problem}";

        public override string NameOf(Flag flag) => $"ETCDCTL{flag.VariableName["ETCD".Length..]}";

        public override string OriginOf(Flag flag) => $"variable {NameOf(flag)}";
    }
}
