using Microsoft.Extensions.Logging;
using Netcd.Configuration;
using Netcd.Host.Ports;
using Netcd.Logging;
using Netcd.Raft;
using Netcd.Server.Logging;
using Netcd.Transport;

namespace Netcd;

/// <summary>The host's log messages. Event IDs are 5000 to 5999 and are never reused.</summary>
internal static partial class HostLog
{
    [LoggerMessage(EventId = 5000, Level = LogLevel.Information, Message = "{Line}")]
    public static partial void Version(ILogger logger, string line);

    [LoggerMessage(EventId = 5001, Level = LogLevel.Information,
        Message = "setting maximum number of CPUs to {Used}, total number of available CPUs is {Available}")]
    public static partial void Cpus(ILogger logger, int used, int available);

    [LoggerMessage(EventId = 5002, Level = LogLevel.Warning,
        Message = "no data-dir provided, using default data-dir ./{DataDir}")]
    public static partial void DefaultDataDir(ILogger logger, string dataDir);

    [LoggerMessage(EventId = 5003, EventName = "NoticeOfRestart", Level = LogLevel.Information,
        Message = "the server is already initialized as member before, starting as etcd member...{Fields}")]
    public static partial void InitializedBefore(ILogger logger, LogFields fields);

    [LoggerMessage(EventId = 5004, Level = LogLevel.Information, Message = "listening for peers on {Url}")]
    public static partial void ListeningForPeers(ILogger logger, HostUrl url);

    [LoggerMessage(EventId = 5005, Level = LogLevel.Information, Message = "listening for client requests on {Url}")]
    public static partial void ListeningForClients(ILogger logger, HostUrl url);

    [LoggerMessage(EventId = 5025, Level = LogLevel.Information, Message = "listening for metrics on {Url}")]
    public static partial void ListeningForMetrics(ILogger logger, HostUrl url);

    [LoggerMessage(EventId = 5028, Level = LogLevel.Information, Message = "listening for the console on {Url}")]
    public static partial void ListeningForConsole(ILogger logger, HostUrl url);

    [LoggerMessage(EventId = 5190, Level = LogLevel.Information, Message = "client limits from {Path}: {Count} rules, {Mode}")]
    public static partial void LimitsApplied(ILogger logger, string path, int count, string mode);

    [LoggerMessage(EventId = 5191, Level = LogLevel.Error,
        Message = "{Problem}. The previous limits stay in force, but after a start there are none until the file is corrected")]
    public static partial void LimitsRefused(ILogger logger, string problem);

    [LoggerMessage(EventId = 5192, Level = LogLevel.Warning, Message = "{Warning}")]
    public static partial void IdleLimit(ILogger logger, string warning);

    [LoggerMessage(EventId = 5170, Level = LogLevel.Warning, Message = "{Remedy}")]
    public static partial void ConsoleLocked(ILogger logger, string remedy);

    [LoggerMessage(EventId = 5171, Level = LogLevel.Warning,
        Message = "the console at {Url} serves the whole API without a client certificate, as {Flag} asks")]
    public static partial void ConsoleSkipsCertificates(ILogger logger, HostUrl url, string flag);

    [LoggerMessage(EventId = 5027, Level = LogLevel.Warning,
        Message = "{Urls} resolve to the same address, which is bound only once (one of them is enough)")]
    public static partial void OnePlace(ILogger logger, string urls);

    [LoggerMessage(EventId = 5006, Level = LogLevel.Information, Message = "{Name} = {Value}")]
    public static partial void Setting(ILogger logger, string name, string value);

    [LoggerMessage(EventId = 5007, Level = LogLevel.Information, Message = "ready to serve client requests")]
    public static partial void Ready(ILogger logger);

    [LoggerMessage(EventId = 5008, EventName = "NoticeOfShutdown", Level = LogLevel.Information,
        Message = "received {Signal} signal, shutting down...")]
    public static partial void ShuttingDown(ILogger logger, string signal);

    [LoggerMessage(EventId = 5019, Level = LogLevel.Information, Message = "authentication is on")]
    public static partial void AuthIsOn(ILogger logger);

    [LoggerMessage(
        EventId = 5060, Level = LogLevel.Warning,
        Message = "the cluster has v2 keys or users, but this package serves no v2 API by default, so v2 clients get 404 "
            + "(give --enable-v2, or --enable-v2=false if they are no longer used)")]
    public static partial void V2DataIsHidden(ILogger logger);

    [LoggerMessage(
        EventId = 5061, Level = LogLevel.Warning,
        Message = "the cluster has v2 keys or users, but v3 authentication is on, so v2 clients without a login get 401 "
            + "(give every member --enable-v2 to leave v2 to its own authentication, or --enable-v2=false if they are no longer used)")]
    public static partial void V2DataIsClosed(ILogger logger);

    [LoggerMessage(EventId = 5010, Level = LogLevel.Critical, Message = "{Problem}")]
    public static partial void CannotStart(ILogger logger, string problem);

    [LoggerMessage(EventId = 5011, Level = LogLevel.Critical,
        Message = "{Problem} ({Type}): this is a bug in netcd, which stops; report it with the lines above (--debug adds "
            + "the stack trace)")]
    public static partial void Bug(ILogger logger, string problem, string type);

    [LoggerMessage(EventId = 5049, Level = LogLevel.Critical,
        Message = "There is no memory left, so netcd stops; nothing that was acknowledged is lost. Give it more memory, or store less.")]
    public static partial void NoMemory(ILogger logger);

    [LoggerMessage(EventId = 5012, Level = LogLevel.Debug, Message = "{StackTrace}")]
    public static partial void StackTrace(ILogger logger, string stackTrace);

    [LoggerMessage(EventId = 5013, Level = LogLevel.Warning,
        Message = "couldn't parse log level string: {Problem}, continuing with default levels "
            + "(give --log-package-levels as package=LEVEL, separated by commas)")]
    public static partial void BadPackageLevels(ILogger logger, string problem);

    [LoggerMessage(EventId = 5014, Level = LogLevel.Information, Message = "{Text}")]
    public static partial void Note(ILogger logger, string text);

    [LoggerMessage(EventId = 5015, Level = LogLevel.Warning, Message = "{Text}")]
    public static partial void Warning(ILogger logger, string text);

    [LoggerMessage(EventId = 5059, Level = LogLevel.Error, Message = "{Text}")]
    public static partial void Error(ILogger logger, string text);

    [LoggerMessage(EventId = 5016, Level = LogLevel.Warning,
        Message = "failed to notify systemd for readiness: {Problem} (is NOTIFY_SOCKET of the unit right?)")]
    public static partial void SystemdFailed(ILogger logger, string problem);

    [LoggerMessage(EventId = 5017, Level = LogLevel.Error,
        Message = "the member has been permanently removed from the cluster")]
    public static partial void PermanentlyRemoved(ILogger logger);

    [LoggerMessage(EventId = 5018, Level = LogLevel.Information,
        Message = "the data-dir used by this member must be removed. ({DataDir})")]
    public static partial void DataDirMustBeRemoved(ILogger logger, string dataDir);

    [LoggerMessage(EventId = 5020, Level = LogLevel.Information, Message = "{Settings}")]
    public static partial void TlsSettings(ILogger logger, TlsSettings settings);

    [LoggerMessage(EventId = 5021, Level = LogLevel.Information,
        Message = "generated a self-signed certificate in {Directory}; the first start after it expires renews it")]
    public static partial void CertificateMade(ILogger logger, string directory);

    [LoggerMessage(EventId = 5022, Level = LogLevel.Information,
        Message = "reloaded the certificates of {Side}, since their files changed: new connections use them")]
    public static partial void CertificatesReloaded(ILogger logger, string side);

    [LoggerMessage(EventId = 5023, Level = LogLevel.Warning,
        Message = "{Problem}; connections keep using the files as they were before they changed")]
    public static partial void CertificatesKept(ILogger logger, string problem);

    [LoggerMessage(EventId = 5405, Level = LogLevel.Information, Message = "reloaded {File} nevertheless: new connections use it")]
    public static partial void TlsFileReloaded(ILogger logger, string file);

    [LoggerMessage(EventId = 5400, Level = LogLevel.Error, Message = "{Problem}; handshakes fail until then, and no restart is needed")]
    public static partial void CertificateOutOfDate(ILogger logger, string problem);

    /// <summary>Logs settings and addresses in etcd's structured log. The plain log has separate lines for them.</summary>
    [LoggerMessage(EventId = ZapEvents.Structured, Level = LogLevel.Information, Message = "{Text}{Fields}")]
    public static partial void Structured(ILogger logger, string text, LogFields fields);

    [LoggerMessage(EventId = 5041, EventName = "NoticeOfInsecurePort", Level = LogLevel.Information,
        Message = "serving insecure client requests on {Address}, this is strongly discouraged!")]
    public static partial void ServesInsecurely(ILogger logger, string address);

    [LoggerMessage(EventId = 5042, Level = LogLevel.Information, Message = "serving client requests on {Address}")]
    public static partial void ServesSecurely(ILogger logger, string address);

    [LoggerMessage(EventId = 5044, Level = LogLevel.Error, Message = "{Problem}; logging continues to the file that is already open")]
    public static partial void NotReopened(ILogger logger, string problem);

    [LoggerMessage(EventId = 5050, Level = LogLevel.Information, Message = "found self {Member} in the cluster")]
    public static partial void FoundSelf(ILogger logger, string member);

    [LoggerMessage(EventId = 5051, Level = LogLevel.Information, Message = "found peer {Member} in the cluster")]
    public static partial void FoundPeer(ILogger logger, string member);

    [LoggerMessage(EventId = 5052, Level = LogLevel.Information, Message = "found {Count} peer(s), waiting for {Missing} more")]
    public static partial void WaitsForPeers(ILogger logger, int count, int missing);

    [LoggerMessage(EventId = 5053, Level = LogLevel.Information, Message = "found {Count} needed peer(s)")]
    public static partial void FoundAllPeers(ILogger logger, int count);

    [LoggerMessage(EventId = 5054, Level = LogLevel.Warning,
        Message = "cluster status check: error connecting to the discovery service, retrying in {Seconds}s: {Problem}")]
    public static partial void DiscoveryUnreachable(ILogger logger, string problem, double seconds);

    [LoggerMessage(EventId = 5055, Level = LogLevel.Warning,
        Message = "discovery token ignored since a cluster has already been initialized in {DataDir}")]
    public static partial void DiscoveryIgnored(ILogger logger, string dataDir);

    [LoggerMessage(EventId = 5056, Level = LogLevel.Information, Message = "got bootstrap from DNS for {Record} at {Url}")]
    public static partial void SrvFound(ILogger logger, string record, HostUrl url);

    [LoggerMessage(EventId = 5058, Level = LogLevel.Information, Message = "no SRV records for {Record}: {Problem}")]
    public static partial void SrvFailed(ILogger logger, string record, string problem);

    [LoggerMessage(EventId = 5100, EventName = "NoticeOfProxy", Level = LogLevel.Information,
        Message = "the server is already initialized as proxy before, starting as etcd proxy...")]
    public static partial void ProxyAsBefore(ILogger logger);

    [LoggerMessage(EventId = 5113, EventName = "NoticeOfFullCluster", Level = LogLevel.Information,
        Message = "{Problem}, falling back to proxy")]
    public static partial void FallsBackToProxy(ILogger logger, string problem);

    [LoggerMessage(EventId = 5101, Level = LogLevel.Information, Message = "proxy: using peer urls [{PeerUrls}]")]
    public static partial void GivenPeerUrls(ILogger logger, string peerUrls);

    [LoggerMessage(EventId = 5102, Level = LogLevel.Information,
        Message = "proxy: using peer urls [{PeerUrls}] from cluster file \"{File}\"")]
    public static partial void RememberedPeerUrls(ILogger logger, string peerUrls, string file);

    [LoggerMessage(EventId = 5103, Level = LogLevel.Information, Message = "endpoints found {Endpoints}")]
    public static partial void EndpointsFound(ILogger logger, string endpoints);

    [LoggerMessage(EventId = 5104, Level = LogLevel.Information, Message = "marked endpoint {Endpoint} unavailable")]
    public static partial void EndpointUnavailable(ILogger logger, string endpoint);

    [LoggerMessage(EventId = 5105, Level = LogLevel.Information,
        Message = "marked endpoint {Endpoint} available, to retest connectivity")]
    public static partial void EndpointAvailable(ILogger logger, string endpoint);

    [LoggerMessage(EventId = 5106, Level = LogLevel.Warning,
        Message = "upstream URL invalid: a member has the client URL {Url}, which a proxy cannot use (correct its "
            + "--advertise-client-urls)")]
    public static partial void EndpointInvalid(ILogger logger, string url);

    [LoggerMessage(EventId = 5107, Level = LogLevel.Warning,
        Message = "proxy: could not retrieve cluster information from the given URLs {PeerUrls}; retrying until one of them "
            + "responds")]
    public static partial void ClusterSilent(ILogger logger, string peerUrls);

    [LoggerMessage(
        EventId = 5108, Level = LogLevel.Information, Message = "proxy: updated peer urls in cluster file to [{PeerUrls}] ({File})")]
    public static partial void ClusterRemembered(ILogger logger, string peerUrls, string file);

    [LoggerMessage(EventId = 5109, Level = LogLevel.Warning,
        Message = "proxy: the peer URLs of the cluster are not kept for the next start: {Problem}")]
    public static partial void ClusterNotRemembered(ILogger logger, string problem);

    [LoggerMessage(EventId = 5110, Level = LogLevel.Warning, Message = "failed to direct request to {Endpoint}: {Reason}{Held}")]
    public static partial void ForwardingFailed(ILogger logger, string endpoint, string reason, SuppressedLines held);

    [LoggerMessage(
        EventId = 5111, Level = LogLevel.Warning, Message = "{Endpoint} disconnected in the middle of a response: {Reason}{Held}")]
    public static partial void ResponseCutOff(ILogger logger, string endpoint, string reason, SuppressedLines held);

    [LoggerMessage(EventId = 5112, Level = LogLevel.Warning, Message = "{Problem}{Held}")]
    public static partial void RequestRefused(ILogger logger, string problem, SuppressedLines held);

    [LoggerMessage(EventId = 5120, Level = LogLevel.Information, Message = "ready to proxy client requests to [{Endpoints}]")]
    public static partial void GatewayReady(ILogger logger, string endpoints);

    [LoggerMessage(EventId = 5121, Level = LogLevel.Information, Message = "activated {Host}:{Port}")]
    public static partial void RemoteActivated(ILogger logger, string host, int port);

    [LoggerMessage(EventId = 5122, Level = LogLevel.Warning,
        Message = "deactivated endpoint [{Host}:{Port}] due to {Reason} for {RetryDelay}")]
    public static partial void RemoteDeactivated(ILogger logger, string host, int port, string reason, TimeSpan retryDelay);

    [LoggerMessage(EventId = 5123, Level = LogLevel.Warning, Message = "{Problem}")]
    public static partial void GatewayFoundNobody(ILogger logger, string problem);

    [LoggerMessage(EventId = 5124, Level = LogLevel.Warning, Message = "ignoring discovered endpoint {Endpoint}: {Reason}")]
    public static partial void GatewayLeavesOut(ILogger logger, HostUrl endpoint, string reason);

    [LoggerMessage(EventId = 5130, Level = LogLevel.Information, Message = "sending {What} to the OpenTelemetry collector at {Collector}")]
    public static partial void SendsTelemetry(ILogger logger, string what, string collector);

    [LoggerMessage(EventId = 5131, Level = LogLevel.Warning,
        Message = "{What} do not reach the OpenTelemetry collector at {Collector}: it does not respond, or rejects them (correct "
            + "--distributed-tracing-address or OTEL_EXPORTER_OTLP_ENDPOINT if it is elsewhere)")]
    public static partial void TelemetryLost(ILogger logger, string what, string collector);

    [LoggerMessage(
        EventId = 5132, Level = LogLevel.Information, Message = "{What} get to the OpenTelemetry collector at {Collector} again")]
    public static partial void TelemetryDelivered(ILogger logger, string what, string collector);

    [LoggerMessage(EventId = 5133, Level = LogLevel.Warning,
        Message = "sending no {What} to an OpenTelemetry collector: {Reason} (correct the OTEL_* variables, and start again)")]
    public static partial void TelemetryNotSent(ILogger logger, string what, string reason);

    [LoggerMessage(EventId = 5040, Level = LogLevel.Error,
        Message = "cannot write the audit log {File}: {Problem}; lines are missing there until it can be written again")]
    public static partial void AuditFailed(ILogger logger, string file, string problem);

    [LoggerMessage(EventId = 5300, Level = LogLevel.Warning, Message = "--statefulset: waiting, since {Reason}")]
    public static partial void PodWaits(ILogger logger, string reason);

    [LoggerMessage(EventId = 5303, Level = LogLevel.Information, Message = "--statefulset: {Set} was scaled down; leaving the cluster")]
    public static partial void PodLeaves(ILogger logger, string set);

    [LoggerMessage(EventId = 5304, Level = LogLevel.Warning,
        Message = "--statefulset: stopping as a member, since {Reason}. After a scale-down the leader removes it; without a leader, "
            + "scale up again")]
    public static partial void PodStaysMember(ILogger logger, string reason);

    [LoggerMessage(EventId = 5305, Level = LogLevel.Warning,
        Message = "--statefulset: removing member {Member}, whose pod {Pod} was scaled away")]
    public static partial void RemovesAbsentPod(ILogger logger, MemberId member, string pod);

    [LoggerMessage(EventId = 5306, Level = LogLevel.Warning, Message = "--statefulset: absent members stay for now, since {Reason}")]
    public static partial void AbsentPodsStay(ILogger logger, string reason);

    [LoggerMessage(EventId = 5307, Level = LogLevel.Information,
        Message = "--statefulset: the data of this removed member is kept in {Directory}; the pod joins again if it starts again")]
    public static partial void PodPutAside(ILogger logger, string directory);

    [LoggerMessage(EventId = 5308, Level = LogLevel.Warning, Message = "--statefulset: deleted {Directory}, which an earlier removal left")]
    public static partial void DeletedOlderAside(ILogger logger, string directory);

    [LoggerMessage(EventId = 5309, Level = LogLevel.Information, Message = "--statefulset: member {Member} now has the peer URL {Url}")]
    public static partial void PeerUrlUpdated(ILogger logger, MemberId member, string url);

    [LoggerMessage(EventId = 7420, Level = LogLevel.Information, Message = "the backup agent has started; {Version}")]
    public static partial void AgentReady(ILogger logger, string version);

    [LoggerMessage(EventId = 5330, Level = LogLevel.Warning,
        Message = "--statefulset: the peer port also takes connections without TLS while this member's peer URL is {Url}. "
            + "That changes once all pods have TLS")]
    public static partial void AcceptsPlainPeers(ILogger logger, string url);

    [LoggerMessage(EventId = 5311, Level = LogLevel.Warning, Message = "--statefulset: the members keep their http URLs, since {Reason}")]
    public static partial void PeersStayPlain(ILogger logger, string reason);
}
