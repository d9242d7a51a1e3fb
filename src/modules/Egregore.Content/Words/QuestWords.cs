namespace Egregore.Content.Words;

/// <summary>
/// Texts of quests. Under a <c>way</c>, a choice stands before the bar and what it leads to behind it; under
/// <c>gift</c>, the item stands first.
/// </summary>
internal static class QuestWords
{
    public static readonly Lexicon Lists = new(
        """
        recover name: The Missing {main}, Who Stole the {main}?, Back to {town}, {giver}'s {main}, The {main} of {town}
        recover main: silver horn, wedding ring, family sword, town seal, music box, book of debts, golden spoon
        recover summary:
            {Giver} lent the {main} to a cousin, who lent it to the {foe}, who do not lend.
            A {main} is missing from {town}, and so is {giver}'s good name. Both may be at {place}.
            Somebody has stolen the {main} of {giver}, {giver role} of {town}, and the trail leads to {place}.
            The {main} is gone from {town}. {Giver} blames the {foe}, and would like it back before anybody asks.
            Every family in {town} has one treasure. {Giver} had the {main}, until last night.
        recover ask:
            Sit down with {giver}, who has drawn the {main} from memory, in tears and charcoal.
            Ask {giver} when the {main} was last seen.
            Let {giver} show you the empty place where the {main} used to be.
            Hear what {giver} has to say about the {main}, and about the neighbours.
        recover clue:
            {Witness} offers the {main} for sale, but does not have it yet. Ask who does.
            {Witness} saw somebody leave {town} with a bundle. Ask where the bundle went.
            Ask {witness}, who buys things and does not ask where they come from.
        recover climax:
            Swap the {main} for a stone of the same weight, and leave {place} at a walk.
            Take the {main} from its hiding place in {place}.
            Find the {main} among the stolen goods at {place}.
            Search {place} until you find the {main}.
        recover end:
            Return the {main} to {giver}, and say that it was no trouble.
            Give the {main} back to {giver}.
            Bring the {main} home to {giver}, who will count every scratch.
        recover way:
            Follow the money | Somebody has paid a debt in new coins. Ask who, and where the coins came from.
            Wait for the thief | Hide near {place} until the thief comes to look at the prize.
            Pretend to be a buyer | Offer the {foe} a price, and ask to see the goods first.
            Break in by night | Climb through the back window while the {foe} are at dinner.
            Appeal to the thief's conscience | Talk to the youngest of the {foe}, who has not slept since.
        rescue name: Lost near {place}, Nobody Came Home, Bring {lost} Back, A Lamp for {lost}, Where Is {lost}?
        rescue summary:
            {Lost} went to pick {herb} near {place}, and the basket came home alone on the river.
            There was a light at {place} last night, three short, three long. {Giver} is sure that it was {lost}.
            {Lost} left {town} three days ago to see {place}. {Giver} has kept the soup warm ever since.
            The {foe} have taken {lost}, and {town} cannot pay the ransom. {Giver} would rather pay you.
            {Giver}'s apprentice {lost} went to {place} on a bet, and only the hat came back.
        rescue ask:
            Take the scarf that {giver} has packed for {lost}. It is not optional.
            Ask {giver} what {lost} was wearing, and what {lost} was thinking.
            Let {giver} describe {lost}, and leave out the embarrassing parts.
        rescue clue:
            {Witness} sold {lost} a rope. Ask how long it was.
            {Witness} was the last to see {lost}. Find out which way {lost} went.
            Ask {witness} about the shouting near {place}.
        rescue climax:
            Find {lost} in {place}, beating the {foe} at cards.
            Free {lost} from {place} before the {foe} return.
            Reach {lost}, who is sitting on a ledge at {place} and singing to stay awake.
            Carry {lost} out of {place}.
        rescue end:
            Walk {lost} to {giver}'s door, and look away while they shout at each other and then do not.
            Bring {lost} home to {giver}, and stay for the soup.
            Tell {giver} that {lost} is safe, and let {lost} explain the rest.
        rescue way:
            Follow the crumbs | {Lost} cannot eat bread without leaving half of it behind. Follow the trail.
            Call out for {lost} | Call, and follow the voice that answers, if it is the right one.
            Search without a sound | Go from shadow to shadow, and listen for breathing.
            Make a trade with the {foe} | Offer the {foe} {goods} for their prisoner, and look poor.
            Start a fire as a distraction | Light damp straw on the far side of {place}, and run around.
        hunt name: The {beast} of {town}, Something at {place}, Tracks near {town}, Too Big for the Trap, The {beast}
        hunt summary:
            The {foe} have asked {town} for help, which has never happened before. Something at {place} is eating them.
            {Giver} has put up a prize for the {beast}. So far it has won against everybody who tried.
            A {beast} has been seen near {town}. {Giver} has stopped laughing about it since Tuesday.
            Whatever lives at {place} has eaten two goats and a fence. {Giver} says that it is a {beast}.
            The people of {town} no longer go out after dark. {Giver} is collecting money for somebody who will.
        hunt ask:
            Let {giver} imitate the noise that it makes, and try not to laugh.
            Ask {giver} how large it was, then take off a third.
            Look at the tracks behind the house of {giver}.
        hunt clue:
            {Witness} has a scar and a theory. Ask about the theory.
            {Witness} hunted the beast for years and then stopped. Ask why.
            Ask {witness} what the beast does not eat.
        hunt climax:
            Stand still while the {beast} comes out of {place}, and do not be the one who blinks.
            Face the {beast} at {place}.
            Drive the {beast} out of {place}, and make sure that it keeps going.
        hunt end:
            Report to {giver}, who wants to hear the part with the teeth again.
            Tell {giver} that the nights are safe again.
            Return to {giver} with the news, and with one very large tooth.
        hunt way:
            Let it come to you | Sit with your back to a wall and whistle. It hates whistling.
            Lay a bait | Leave {goods} in the open, and sit where the wind does not give you away.
            Follow it to its den | Follow the tracks to the end, which smells worse than the beginning.
            Use its fear of fire | Carry torches in a half circle, and leave it only one way to go.
            Find out what it wants | Watch it for a night. It is looking for something, and you know where that is.
        heal name: A Fever in {town}, {herb} for {town}, The Cure, Seven Drops of {herb}, The Quiet Sickness
        heal main: {herb}
        heal summary:
            The children of {town} sleep by day and walk by night. {Giver} has read that {herb} ends it.
            {Giver} has one dose of medicine and two patients. A handful of {herb} would settle the question.
            Half of {town} has a fever. {Giver} knows the cure, but the last {herb} grows at {place}.
            {Giver}'s daughter has not woken up for two days. Only {herb} can help, and it has to be fresh.
            The well of {town} makes people forget their names. {Giver} needs {herb} to clean the water.
        heal ask:
            Hold the lamp for {giver}, and learn which leaves to take.
            Ask {giver} how much time is left.
            Let {giver} draw the plant for you, twice, since the first drawing looks like a hen.
        heal clue:
            {Witness} has some {herb} in a jar, much too old. Ask where it was picked.
            {Witness} has picked {herb} before. Ask where, and at what hour.
            Ask {witness} how to tell {herb} from its poisonous cousin.
        heal climax:
            Cut three stems of {herb} at {place}, and thank the plant, as you were told.
            Pick the {herb} at {place}, and leave the roots.
            Find the last {herb} at {place}, before the sun touches it.
        heal end:
            Hand the {herb} to {giver}, and wait outside until somebody laughs again.
            Give the {herb} to {giver}, and help to stir.
            Bring the {herb} to {giver} while it is still fresh.
        heal way:
            Ask a child to show you | Children know where everything grows. Follow one, and pay in sweets.
            Take the short way | Take the steep path, and do not look at what lies beside it.
            Take the safe way | Go around by the old road, and run where it is flat.
            Ask the {foe} for help | Explain the sickness to the {foe}. They drink from the same river.
            Go by night | Walk in the dark, when {herb} gives off a faint light.
        repair name: The Silent Bell, A Light for {town}, The Broken Bridge, It Worked Yesterday, One Small Wheel
        repair main: bell clapper, bronze cogwheel, glass lens, bridge pin, copper valve, iron crank
        repair summary:
            The lamp that guides people home to {town} has gone out. {Giver} could light it again with a {main}.
            {Giver} promised that the mill of {town} would run by the feast. The {main} had other plans.
            The great machine of {town} stands still. It lacks a {main}, and {giver} knows where there is another.
            Without a new {main}, {town} will have no water by the end of the week, and {giver} no job.
            {Giver} took the town clock apart to clean it, and now has everything but the {main}.
        repair ask:
            Listen to the noise that {giver} says is new.
            Ask {giver} what is broken, and who leaned on it.
            Let {giver} explain the machine until you understand half of it.
        repair clue:
            {Witness} sold the last {main} in {town}. Ask who was so quick.
            {Witness} built the machine's twin. Ask where it stands now.
            Ask {witness} for the old plans, and which way up they go.
        repair climax:
            Unscrew the {main} at {place}. It turns the other way.
            Remove the {main} from the old machine at {place}.
            Dig the {main} out of the mud at {place}.
        repair end:
            Give the {main} to {giver}, and be the first to hear it run.
            Hand the {main} to {giver}, and stand back.
            Bring the {main} to {giver}, and hold the lamp for an hour.
        repair way:
            Search the rubbish | Good parts are thrown away by people who read no instructions. Dig.
            Pay the owners | The {foe} claim the machine. Pay them in {goods}, and ask for a receipt.
            Take it while they sleep | Take off your boots, and count the snores.
            Swap it for a copy | Carve a copy from wood, paint it, and swap the two.
            Start the old machine first | Get the old machine to run once more, so that it lets go of its parts.
        reconcile name: An Old Quarrel, Two Families of {town}, The Wall between Them, {giver} and {witness}
        reconcile main: old letter, wedding contract, boundary map, forgotten will, torn portrait
        reconcile summary:
            {Giver} painted a line through the middle of {town}. {Witness} moves it a little every night.
            The bakers of {town} no longer speak, and the bread has suffered. {Giver} has asked for help, in a whisper.
            {Giver} and {witness} have not spoken for twenty years. A {main} at {place} could end that.
            A quarrel about a pig has divided {town}. {Giver} is tired of it, and has heard of a {main}.
            There is to be a wedding in {town}, but {giver} and {witness} would both have to come.
        reconcile ask:
            Let {giver} finish, from the beginning, with dates.
            Hear the story from {giver}, and do not nod.
            Ask {giver} how the quarrel began, and who remembers it differently.
        reconcile clue:
            {Witness} keeps every letter from back then. Ask for the one that was never sent.
            Hear the same story from {witness}, where everybody changes places.
            Ask {witness} what it would take to forgive, apart from a miracle.
        reconcile climax:
            Dig up the {main} at {place}, exactly between the two families' stones.
            Find the {main} that was hidden at {place}.
            Search {place} for the {main}, and read it before you believe it.
        reconcile end:
            Bring the {main} to {giver}, and pour out three glasses.
            Give the {main} to {giver}, and read it out to both of them.
            Put the {main} into the hands of {giver}, then leave the room quietly.
        reconcile way:
            Sit them down by accident | Tell both that the other one is ill, and close the door from outside.
            Ask the children | The children of both houses have met in secret for years. Ask them.
            Read the old records | Spend a day with the records of {town}, and a sandwich.
            Set a friendly trap | Invite both to supper under false names, and listen through the door.
            Follow the first lie | Ask each of them who told them, and go on until somebody blushes.
        deliver name: A Parcel for {witness}, Do Not Shake, By Hand Only, The Long Way to {town2}, Late Post
        deliver main: sealed letter, ticking parcel, covered birdcage, small iron box, jar that hums
        deliver summary:
            {Witness} ordered a {main} and then moved away, past {place}. {Giver} has been paid, and is honest.
            Nobody in {town} wants to keep the {main} overnight. {Giver} would like {witness} to have it by tomorrow.
            {Giver} has a {main} for {witness}, who lives beyond {place}. The last messenger came back without shoes.
            A {main} has to get from {town} to {witness} in {town2}. The {foe} would like to have it, too.
            {Giver} should have sent the {main} to {witness} ten years ago. It has become urgent.
        deliver ask:
            Sign three papers for {giver}, and read at least one.
            Ask {giver} what is inside, and accept that there is no answer.
            Let {giver} tell you the way, the password and the excuse.
        deliver clue:
            Find the {main} in {giver}'s cellar. It is the thing under the blanket that moved.
            Take the {main} from {giver}'s table, and keep it upright.
            Pick up the {main}, and sign for it.
        deliver climax:
            Let {witness} open the {main}, and take one step back.
            Give the {main} to {witness}, and to nobody who merely looks like {witness}.
            Put the {main} into the hands of {witness}.
        deliver end:
            Return to {giver} with a signature, and without any questions.
            Tell {giver} that it has arrived, and what {witness} said.
            Bring {giver} the answer. It is only one word long.
        deliver way:
            Hide it in plain sight | Carry it on your head, and sing. The {foe} look for people who hide things.
            Travel in disguise | Dress as a seller of {goods}, and complain about the prices.
            Outrun them | Leave before dawn, and do not stop for breakfast.
            Send a false messenger | Give a boy a box of stones and a coin, and let the {foe} follow him.
            Travel in company | Join a party of pilgrims, and learn the second verse.
        explore name: The Light at {place}, Beyond {place}, A Gap in the Map, What the {role} Heard, {place}
        explore main: stone tablet, strange lamp, captain's diary, crystal key, map of the stars
        explore summary:
            A bird has brought {giver} a ring from {place}. Birds do not usually bring rings.
            {Giver}'s grandfather marked {place} on a map, and wrote "no" beside it. The family has wondered ever since.
            They say in {town} that {secret}. {Giver} wants to know, and does not want to go.
            There is a white spot on every map of {land}. {Giver} will pay for a look at {place}.
            Since {disaster}, nobody has been to {place}. {Giver} hears music from there at night.
        explore ask:
            Read the last page of the diary that {giver} has inherited. It ends with a comma.
            Ask {giver} what others have found there, and why they will not talk about it.
            Compare the maps of {giver}. They agree on nothing but the coffee stain.
        explore clue:
            {Witness} will not talk about {place}, but draws it very well. Ask for a drawing.
            {Witness} was there as a child. Ask what has changed since.
            Ask {witness} for the old name of {place}, which is also a warning.
        explore climax:
            Take the {main} from its place at {place}, and note that something stops humming.
            Find the {main} in the innermost part of {place}.
            Look for the source of the light at {place}. It is a {main}.
        explore end:
            Put the {main} on {giver}'s table, and watch everybody move their chairs back.
            Show the {main} to {giver}, and draw what you saw.
            Give the {main} to {giver}, and ask for a chair before you begin.
        explore way:
            Knock | Knock, wait, and go in when it answers.
            Go in by the front | Walk in upright, and greet whoever is at home.
            Look for another entrance | Follow the cold air to a crack behind the ivy.
            Watch it for a night first | Sit on the hill until dawn, and note down every light.
            Follow the {foe} inside | Let the {foe} go first, and learn from their mistakes.
        travel:
            Set out for {place} before sunrise. {Sight}
            Go to {place}. It is further than it looks from {town}.
            Follow the road to {place}, and leave it where the {foe} ask for a toll.
            Walk to {place}, and count the people who walk the other way.
            Find {place}. Everybody in {town} has described it, and no two of them agree.
            Travel to {place}, and arrive before dark, as you were told twice.
        fork:
            At {place} you see more than one way to do this.
            {Place} is quiet. Now you have to choose.
            You have reached {place}, and here the advice you were given contradicts itself.
            From a safe distance {place} looks simple. Decide how to begin.
            You have come to {place} sooner than you wished. Think before you go on.
        chore:
            {Helper} is trying to get a cow out of a ditch, and waves at you.
            {Helper}'s cart has lost a wheel, and the rain has found the cart.
            {Helper} sits beside the road and has forgotten how to get home.
            {Helper} has locked the door and dropped the key down the well.
            {Helper} is being shouted at by three customers at once.
        chore way:
            Help {helper} | Help {helper}, who thanks you with a {gift}.
            Stop and help | It takes an hour. {Helper} has no money, but gives you a {gift}.
            Lend {helper} a hand | When it is done, {helper} gives you a {gift} and a piece of cake.
        walk on: Walk on, Say that you are in a hurry, Wish {helper} luck
        gift:
            coil of rope | Use the rope | Let yourself down on the rope where nobody keeps watch.
            bottle of plum brandy | Share the brandy | Pass the brandy around, and wait for the yawning to begin.
            fishing net | Use the net | Throw the net from above, and pull.
            tin whistle | Blow the whistle | Blow the whistle. Everybody looks the wrong way, as they always do.
            guard's cap | Put on the cap | Put on the guard's cap and look bored. Nobody stops you.
            bag of pepper | Use the pepper | Blow the pepper through the keyhole, and count to five.
            mirror | Use the mirror | Catch the light in the mirror, and send it dancing along the wall.
        """
    );
}
