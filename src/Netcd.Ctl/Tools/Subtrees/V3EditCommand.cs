using Google.Protobuf;
using Netcd.Client.V3;
using Netcd.Client.V3.Messages;
using Netcd.Ctl.CommandLine;
using Netcd.Ctl.Connections;
using Netcd.Ctl.Output;

namespace Netcd.Ctl.Tools.Subtrees;

/// <summary>The <c>edit</c> command for v3. It saves only if the key's <c>mod_revision</c> is unchanged, and keeps its lease.</summary>
internal static class V3EditCommand
{
    public static async Task<int> RunAsync(Invocation call)
    {
        var name = call.Argument(index: 0, "key required");
        var key = ByteString.CopyFrom(ArgumentBytes.Encode(name));
        using var client = V3Clients.Open(call);
        var before = (await client.Keys.RangeAsync(new RangeRequest { Key = key })).Kvs.FirstOrDefault();
        var value = before is null ? null : ArgumentBytes.Decode(before.Value.Span);
        return value is not null && RawText.IsBinary(value)
            ? throw new CommandException(
                ExitCode.BadArguments, $"{SingleLine.Escape(name)} has bytes that are not valid UTF-8. Use: netcdctl put KEY < FILE")
            : await EditCommand.EditAsync(call, name, value, SaveAsync);

        async Task<string?> SaveAsync(string edited)
        {
            var put = new PutRequest { Key = key, Value = ByteString.CopyFromUtf8(edited), Lease = before?.Lease ?? 0 };
            var txn = new TxnRequest
            {
                Compare = { new Compare { Key = key, Target = Compare.Types.CompareTarget.Mod, ModRevision = before?.ModRevision ?? 0 } },
                Success = { new RequestOp { RequestPut = put } },
            };
            try
            {
                return (await client.Keys.TxnAsync(txn)).Succeeded
                    ? null
                    : "Error:  another client has changed the key meanwhile\nNothing was saved";
            }
            catch (NetcdV3Exception problem)
            {
                return $"Error:  {problem.Message}\n{(problem.MayHaveBeenApplied ? "It may have been saved anyway" : "Nothing was saved")}";
            }
        }
    }
}
