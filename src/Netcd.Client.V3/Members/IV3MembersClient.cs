using Netcd.Client.V3.Messages;

namespace Netcd.Client.V3.Members;

/// <summary>Lists and changes the members of the cluster.</summary>
public interface IV3MembersClient
{
    /// <summary>Lists the members.</summary>
    Task<MemberListResponse> ListAsync(MemberListRequest request, CancellationToken cancellationToken = default);

    /// <summary>Adds a voting member or a learner.</summary>
    Task<MemberAddResponse> AddAsync(MemberAddRequest request, CancellationToken cancellationToken = default);

    /// <summary>Removes a member.</summary>
    Task<MemberRemoveResponse> RemoveAsync(MemberRemoveRequest request, CancellationToken cancellationToken = default);

    /// <summary>Changes the peer URLs of a member.</summary>
    Task<MemberUpdateResponse> UpdateAsync(MemberUpdateRequest request, CancellationToken cancellationToken = default);

    /// <summary>Makes a learner a voting member.</summary>
    Task<MemberPromoteResponse> PromoteAsync(MemberPromoteRequest request, CancellationToken cancellationToken = default);
}
