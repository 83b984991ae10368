namespace Netcd.Client.V3;

/// <summary>The names to subscribe to with OpenTelemetry or another listener.</summary>
public static class NetcdV3Telemetry
{
    /// <summary>
    /// The meter. Its instruments are <c>request.duration</c>, <c>endpoint.failures</c>, <c>watch.resumes</c> and <c>sessions.lost</c>,
    /// each after <c>netcd.client.v3.</c>
    /// </summary>
    public const string MeterName = "Netcd.Client.V3";

    /// <summary>The activity source. One activity covers a request with all its attempts, or the opening of a stream.</summary>
    public const string ActivitySourceName = "Netcd.Client.V3";
}
