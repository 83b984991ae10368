using System.Diagnostics;
using Grpc.Core;

namespace Netcd.Client.V3.Diagnostics;

/// <summary>Records the duration and the activity of one request. Allocates nothing without a listener.</summary>
internal readonly struct RequestMeasurement(string method, Activity? activity, long startedAt)
{
    public static RequestMeasurement Start(string method) =>
        new(method, V3Instruments.Activities.StartActivity(method, ActivityKind.Client), Stopwatch.GetTimestamp());

    public void Stop(Uri endpoint, StatusCode outcome)
    {
        if (activity is null && !V3Instruments.RequestDuration.Enabled)
        {
            return;
        }

        var tags = V3Instruments.TagsOf(endpoint);
        tags.Add("db.system.name", "etcd");
        tags.Add("db.operation.name", method);
        if (outcome != StatusCode.OK)
        {
            tags.Add("error.type", outcome.ToString());
            activity?.SetStatus(ActivityStatusCode.Error);
        }

        V3Instruments.RequestDuration.Record(Stopwatch.GetElapsedTime(startedAt).TotalSeconds, tags);
        if (activity is not null)
        {
            foreach (var (name, value) in tags)
            {
                activity.SetTag(name, value);
            }

            activity.Stop();
        }
    }
}
