using Egregore.Modules;
using Egregore.Npcs.Protocol;
using Egregore.Protocol;

namespace Egregore.Npcs;

/// <summary>
/// Runs the kernel for a page's <c>help.host</c>. It shares the game's thread, so each request runs only one thought.
/// </summary>
internal sealed class NpcClientModule : ClientModule
{
    private readonly List<Decision> _decisions = [];
    private Percepts _percepts = new();

    /// <summary>The first byte of a request, as in <c>modules/Helpers/web/hosted.ts</c>.</summary>
    private enum Step : byte
    {
        Identify,
        Start,
        Continue,
    }

    private MindKernel Kernel => field ??= new MindKernel(_ => Context.Definition!);

    /// <returns>The kernel's id; nothing while thoughts are left; or the fuel in 8 bytes, and the output.</returns>
    public override byte[] HandleRequest(ReadOnlySpan<byte> request)
    {
        if (request is [(byte)Step.Identify])
            return Kernel.Id.ToArray();
        if (request is [(byte)Step.Start, .. var input])
        {
            _percepts = MindKernel.Parse(input);
            _decisions.Clear();
        }

        if (_decisions.Count < _percepts.Items.Length)
            _decisions.Add(Kernel.Decide(_percepts.Items[_decisions.Count], _percepts.Seed));
        return _decisions.Count < _percepts.Items.Length
            ? []
            : [.. BitConverter.GetBytes(_percepts.Fuel), .. new Decisions { Items = [.. _decisions] }.ToArray()];
    }
}
