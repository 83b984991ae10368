using System.Text;
using System.Text.RegularExpressions;
using Netcd.Conformance.V2.Tests.Comparison;
using Netcd.TestKit.RawHttp;

namespace Netcd.Conformance.V2.Tests.Running;

/// <summary>
/// Tracks the member that a server added last. Its ID depends on the time, so requests and comparisons use the placeholder
/// <c>{added}</c>.
/// </summary>
internal sealed partial class AddedMember
{
    private const string Placeholder = "{added}";

    private string? _id;

    /// <summary>Replaces the placeholder in a request with the ID.</summary>
    public RawRequest Expand(RawRequest request) => _id is null ? request : request with
    {
        Bytes = Encoding.Latin1.GetBytes(
            Encoding.Latin1.GetString(request.Bytes).Replace(Placeholder, _id, StringComparison.Ordinal)),
    };

    /// <summary>
    /// Replaces the ID in a response with the placeholder, and sorts member lists so that their order does not depend on the ID.
    /// </summary>
    public ObservedResponse Normalize(ObservedResponse response)
    {
        if (response.Outcome.Contains(" 201 ", StringComparison.Ordinal) && AddedMemberId().Match(response.Body) is { Success: true } match)
        {
            _id = match.Groups[1].Value;
        }

        return _id is null || !response.Body.Contains(_id, StringComparison.Ordinal) ? response : response with
        {
            Body = MemberOrder.Sort(response.Body.Replace(_id, Placeholder, StringComparison.Ordinal)),
            Headers = [.. response.Headers.Where(header => header.Name != "Content-Length")], // IDs vary in length.
        };
    }

    [GeneratedRegex("""^\{"id":"([0-9a-f]+)","name":"",""")]
    private static partial Regex AddedMemberId();
}
