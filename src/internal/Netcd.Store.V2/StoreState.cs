using Netcd.Store.V2.Tree;

namespace Netcd.Store.V2;

/// <summary>The tree at one index. A reader fetches it atomically and then walks it without a lock.</summary>
internal sealed record StoreState(DirectoryNode Root, ulong Index);
