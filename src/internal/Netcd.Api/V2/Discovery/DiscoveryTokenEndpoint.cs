using System.Globalization;
using System.Security.Cryptography;
using System.Text;
using Netcd.Http;
using Netcd.Http.Forms;
using Netcd.Http.Responses;
using Netcd.Server;
using Netcd.Server.Entries;
using Netcd.Server.Proposals;
using Netcd.Server.Scheduling;
using Netcd.Store.V2;

namespace Netcd.Api.V2.Discovery;

/// <summary>
/// Serves <c>/new?size=3</c>: creates a discovery directory in which the members of a new cluster find each other, and returns its URL
/// for <c>--discovery</c>. Enabled by <see cref="ApiOptions.IsDiscoveryService"/>.
/// </summary>
internal sealed class DiscoveryTokenEndpoint(Member member)
{
    private const int SizeDefault = 3;
    private const int SizeMax = 100;
    private const int TokenBytes = 16;
    private const string Registry = "/_etcd/registry";

    public async ValueTask HandleAsync(HttpExchange exchange)
    {
        if (exchange.Method is not (RequestMethod.Get or RequestMethod.Put))
        {
            TextPage.MethodNotAllowed(exchange, "GET,PUT"u8);
            return;
        }

        if (ReadSize(exchange.RawQuery) is not { } size)
        {
            TextPage.Write(exchange, statusCode: 400, Encoding.ASCII.GetBytes($"size is a number from 1 to {SizeMax}"));
            return;
        }

        var token = Convert.ToHexStringLower(RandomNumberGenerator.GetBytes(TokenBytes));
        var command = new V2Command
        {
            Method = V2Method.Put,
            Path = KeySpaces.Client.Append(Encoding.ASCII.GetBytes($"{Registry}/{token}/_config/size")),
            Value = Encoding.ASCII.GetBytes(size.ToString(CultureInfo.InvariantCulture)),
            PrevExist = false,
        };
        using var room = new Reservation();
        var refusal = await member.Prefixes.ReserveV2Async(room, command, CancellationToken.None);
        if ((refusal ?? await member.Proposals.ProposeAsync(command, CancellationToken.None)) is ProposalResult.Failed failed)
        {
            TextPage.Write(exchange, failed.IsOverQuota ? 403 : 503, Encoding.UTF8.GetBytes($"no directory was made: {failed.Cause}"));
            return;
        }

        var host = Encoding.UTF8.GetString(exchange.Host);
        exchange.AddSniffedTextType();
        exchange.Write(Encoding.UTF8.GetBytes($"{(exchange.IsTls ? "https" : "http")}://{host}/v2/keys{Registry}/{token}"));
    }

    /// <summary>Reads the <c>size</c> parameter. Returns null if it is invalid.</summary>
    private static int? ReadSize(ReadOnlySpan<byte> query)
    {
        var reader = new FormReader(query);
        while (reader.Read())
        {
            if (reader.Name.SequenceEqual("size"u8))
            {
                return int.TryParse(reader.Value, NumberStyles.None, CultureInfo.InvariantCulture, out var size)
                    && size is > 0 and <= SizeMax
                    ? size
                    : null;
            }
        }

        return SizeDefault;
    }
}
