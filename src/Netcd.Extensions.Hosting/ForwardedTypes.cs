using System.Runtime.CompilerServices;
using Netcd.Extensions.Hosting;

// Programs that were compiled against the first release look for these types in this assembly.
[assembly: TypeForwardedTo(typeof(LeaderService))]
[assembly: TypeForwardedTo(typeof(NetcdClientServices))]
[assembly: TypeForwardedTo(typeof(NetcdHealthChecks))]
[assembly: TypeForwardedTo(typeof(NetcdTelemetry))]
